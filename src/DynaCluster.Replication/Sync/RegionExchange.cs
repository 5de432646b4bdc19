using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// Exchanges state with one other region: sends this region's state periodically and whenever it changes, and receives
/// the other region's state in the response.
/// </summary>
internal sealed class RegionExchange(ReplicatorParts parts, RegionLink link, RegionGossip gossip)
{
    private readonly Outage _outage = new(parts.Time);
    private readonly Random _random = parts.NewRandom();

    public async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            Task replaced = parts.Catalog.Replaced;
            SyncRequest request = new()
            {
                Region = gossip.Present(),
                ClockMs = parts.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
            request.Tables.Add(gossip.ComposeFor(link));
            await ExchangeAsync(request, token);

            // Pause briefly, so that changes that occur close together are sent in one exchange.
            await Task.Delay(Limits.RegionSyncPauseMin * Jitter(), parts.Time, token);

            // Skip the longer pause while a replica is being created, because its creation waits for these exchanges.
            if (!RegionNews.IsAnyCreating(parts.Catalog.Current))
            {
                TimeSpan pause = TimeSpan.FromSeconds(
                    (double)request.CalculateSize() / Limits.RegionSyncBytesPerSecond);
                pause = pause > Limits.RegionSyncPause ? pause : Limits.RegionSyncPause;
                await Task.WhenAny(replaced, Task.Delay(pause * Jitter(), parts.Time, token).OnContext());
            }
        }
    }

    private async Task ExchangeAsync(SyncRequest request, CancellationToken token)
    {
        long startedAt = parts.Time.GetTimestamp();
        SyncResponse response;
        try
        {
            response = await link.Channel.SyncAsync(request, token);
        }
        catch (RegionUnreachableException e)
        {
            link.Lose(e.Message);
            if (_outage.NoteFailure())
            {
                LogLevel level = _outage.IsPersistent ? LogLevel.Warning : LogLevel.Information;
                parts.Log.RegionLost(level, link.Definition.Name, e.Message);
            }

            return;
        }

        _outage.End();
        TimeSpan roundTrip = parts.Time.GetElapsedTime(startedAt);
        long respondedAt = (parts.Time.GetUtcNow() - (roundTrip / 2)).ToUnixTimeMilliseconds();
        gossip.Hear(link, response.Tables);
        if (link.Reach(roundTrip, response.ClockMs - respondedAt))
        {
            parts.Log.RegionReached(link.Definition.Name, roundTrip.TotalMilliseconds);
        }

        await gossip.MergeAsync(link.News.Values, token);

        // CAs are trusted only in a request, where the sender's certificate has been checked.
        response.Region?.Authorities.Clear();
        await gossip.LearnAsync(link, response.Region, token);
    }

    private double Jitter() => 0.9 + (_random.NextDouble() / 5);
}
