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
    /// <summary>With many tables, the interval between exchanges grows to stay within this rate.</summary>
    private const int RegionSyncBytesPerSecond = 1024 * 1024;

    private readonly Outage _outage = new(parts.Time);
    private readonly Random _random = parts.NewRandom();

    /// <summary>When the last exchange of all tables ended; null if the next one must cover them.</summary>
    private long? _passedAt;
    private long _exchangedAt;

    /// <summary>Whether the last response came from a supported version.</summary>
    private bool _isSupported;

    public async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            Task replaced = parts.Catalog.Replaced;
            SyncRequest request = new()
            {
                Region = gossip.Present(),
                Runs = gossip.Detector.Present(),
                ClockMs = parts.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
            bool isContinuous = parts.Time.GetElapsedTime(_exchangedAt) < BusyTables.Duration / 2;
            TableEntry[]? busy =
                isContinuous && !gossip.Busy.IsPassDue(_passedAt) ? gossip.Busy.List(withAsked: false) : null;
            if (!_isSupported && link.Definition.Level < FeatureLevels.Lowest)
            {
                busy = []; // an older program would misread some tables
            }

            (request.IsPartial, request.AcceptsPartial) = (busy is not null, true);
            request.Tables.Add(gossip.ComposeFor(link, busy));
            bool mayBePartial = await ExchangeAsync(request, token);
            _exchangedAt = parts.Time.GetTimestamp();
            _passedAt = !mayBePartial ? null : busy is null ? _exchangedAt : _passedAt;

            // Pause briefly, so that changes that occur close together are sent in one exchange.
            await Task.Delay(Limits.RegionSyncPauseMin * Jitter(), parts.Time, token);

            // Skip the longer pause while a replica is being created, because its creation waits for these exchanges.
            if (!gossip.Busy.IsAnyCreating)
            {
                TimeSpan pause = TimeSpan.FromSeconds(
                    (double)request.CalculateSize() / RegionSyncBytesPerSecond);
                pause = pause > Limits.RegionSyncPause && (_passedAt is null || busy is not null)
                    ? pause
                    : Limits.RegionSyncPause;
                await Task.WhenAny(replaced, Task.Delay(pause * Jitter(), parts.Time, token).OnContext());
            }
        }
    }

    /// <returns>Whether the next exchange may be partial.</returns>
    private async Task<bool> ExchangeAsync(SyncRequest request, CancellationToken token)
    {
        long startedAt = parts.Time.GetTimestamp();
        SyncResponse response;
        try
        {
            response = await link.Channel.SyncAsync(request, token);
            if (!(_isSupported = response.AcceptsPartial))
            {
                throw new RegionUnreachableException(LinkHealth.OlderProgram);
            }
        }
        catch (RegionUnreachableException e)
        {
            link.Lose(e.Message);
            if (_outage.NoteFailure())
            {
                LogLevel level = _outage.IsPersistent ? LogLevel.Warning : LogLevel.Information;
                parts.Log.RegionLost(level, link.Definition.Name, e.Message);
            }

            return false;
        }

        _outage.End();
        if (!await CompareRunRecordsAsync(request.Runs, response, token))
        {
            return false;
        }

        TimeSpan roundTrip = parts.Time.GetElapsedTime(startedAt);
        long respondedAt = (parts.Time.GetUtcNow() - (roundTrip / 2)).ToUnixTimeMilliseconds();
        GlobalTableNews[] heard = gossip.Hear(link, response.Tables.Concat(response.OwnedTables), response.IsPartial);
        link.Stretch = response.Stretch;
        if (link.Reach(roundTrip, response.ClockMs - respondedAt))
        {
            parts.Log.RegionReached(link.Definition.Name, roundTrip.TotalMilliseconds);
        }

        await gossip.MergeAsync(heard, token);

        // CAs are trusted only in a request, where the sender's certificate has been checked.
        response.Region?.Authorities.Clear();
        await gossip.LearnAsync(link, response.Region, token);
        return true;
    }

    /// <summary>Only a response is evidence, because a clone can call too.</summary>
    /// <returns>Whether the regions may exchange data.</returns>
    private async Task<bool> CompareRunRecordsAsync(
        RegionRuns? presented, SyncResponse response, CancellationToken token)
    {
        string name = link.Definition.Name;
        link.NoteRecorded(response.Witnessed);
        bool isAccused = gossip.Detector.IsAccused(presented, response.Witnessed);
        if (isAccused && !parts.Catalog.Current.IsRolledBack)
        {
            parts.Log.RegionRolledBack(parts.Catalog.Current.Cluster.Region, name);
            RollbackChange change = new()
            {
                Era = presented!.Era,
                Witness = name,
                WitnessedEra = response.Witnessed.Era,
            };
            await parts.Client.ChangeCatalogAsync(new CatalogRequest { Rollback = change }, token); // or the next time
        }

        if (!gossip.Detector.Accepts(link.Definition, response.Runs))
        {
            if (response.Runs is null)
            {
                link.Lose("its node has no history: it has just joined, or is an older copy");
                return false;
            }

            if (!link.Health.IsRolledBack)
            {
                parts.Log.RegionRolledBack(name, parts.Catalog.Current.Cluster.Region);
            }

            link.Lose("its global tables are stopped until you run `dyna region rejoin` there", isRolledBack: true);
            return false;
        }

        if (isAccused || parts.Catalog.Current.IsRolledBack)
        {
            gossip.Hear(link, response.Tables.Concat(response.OwnedTables), response.IsPartial); // for a rejoin
            link.Lose(response.ReachesIntact ? LinkHealth.OwnClone : LinkHealth.OwnRollback);
            return false;
        }

        return true;
    }

    private double Jitter() => 0.9 + (_random.NextDouble() / 5);
}
