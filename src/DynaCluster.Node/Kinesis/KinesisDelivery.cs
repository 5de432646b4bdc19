using System.Collections.Concurrent;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Kinesis;

/// <summary>Runs a <see cref="KinesisSender"/> for each of a group's feeds while this replica is the leader.</summary>
internal sealed class KinesisDelivery(GroupCore core, KinesisParts parts) : BackgroundTask(core.Failed)
{
    private static readonly TimeSpan s_discardPoll = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<FeedKey, KinesisSender> _senders = new();

    public IEnumerable<(string Table, ChangeLag Lag)> Lags
        => _senders.Select(static one => (one.Value.Table, one.Value.Lag));

    /// <summary>Gives up the changes that wait now in the feeds of the tables with a name, and completes when their
    /// checkpoints are stored.</summary>
    public async Task<DiscardResponse> DiscardAsync(string table, CancellationToken token)
    {
        (long index, long epoch) = (core.State.AppliedIndex, core.Sequencer.Epoch);
        DiscardResponse response = new();
        while (await core.Reads.RunAsync(0, () => KinesisFeeds.All(core.State).FindAll(
            feed => feed.TableName == table && KinesisFeeds.HasBacklog(core.State, feed, index))) is [_, ..] feeds)
        {
            if (core.Sequencer.Epoch != epoch || Stopping.IsCancellationRequested)
            {
                return new DiscardResponse { Error = RequestErrors.NotApplied() };
            }

            response.HasDiscarded = true;
            feeds.ForEach(feed => _senders.GetValueOrDefault(KeyOf(feed))?.Discard(index));
            await Task.Delay(s_discardPoll, core.Time, token);
        }

        return response;
    }

    protected override async Task ActAsync()
    {
        Task changed = core.SchemasChanged.Next;
        if (core.Sequencer.Leadership is not { Lost.IsCancellationRequested: false } leadership)
        {
            await changed.WaitAsync(Stopping);
            return;
        }

        using CancellationTokenSource ending =
            CancellationTokenSource.CreateLinkedTokenSource(Stopping, leadership.Lost);
        GroupTables seen = core.State.Tables;
        Dictionary<FeedKey, KinesisFeed> feeds = [];
        await using KeyedTasks<FeedKey> tasks = new(
            (key, token) => SendAsync(feeds[key], token), (_, fault) => core.Failed(fault), restart: null,
            ending.Token);
        try
        {
            for (; !ending.IsCancellationRequested; changed = core.SchemasChanged.Next)
            {
                (GroupTables earlier, seen) = (seen, core.State.Tables);
                foreach (uint table in seen.ChangedSince(earlier).Order())
                {
                    core.Changes.Forget(table); // wakes an idle sender, whose feed may have changed or ended
                }

                feeds = (await core.Reads.RunAsync(0, () => KinesisFeeds.All(core.State))).ToDictionary(KeyOf);
                tasks.Start(feeds.Keys); // a sender ends by itself when its feed is removed
                await changed.WaitAsync(ending.Token);
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The next leader continues from the checkpoints.
        }
    }

    private static FeedKey KeyOf(KinesisFeed feed) => new(feed.Table, feed.SinceVersion);

    private async Task SendAsync(KinesisFeed feed, CancellationToken token)
    {
        KinesisSender sender = _senders[KeyOf(feed)] = new KinesisSender(feed, core, parts);
        try
        {
            await sender.RunAsync(token);
        }
        finally
        {
            _senders.TryRemove(KeyOf(feed), out _);
            core.Disk.NoteFeed(feed, isLate: false);
            core.Changes.Forget(feed.Table);
        }
    }

    private readonly record struct FeedKey(uint Table, uint SinceVersion);
}

/// <summary>The node's settings and services that a group's senders use.</summary>
internal sealed record KinesisParts(KinesisSettings Settings, string Region, CatalogView Catalog, Random Random)
{
    /// <summary>The cluster is a copy of a running one, whose streams it must not write to.</summary>
    public bool IsSuspended => Catalog.Current.Recovery.TwinTimeline.Length > 0;
}
