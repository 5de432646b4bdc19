using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Maintains the change logs of the groups that this node leads: detaches regions that lag too far, rolls over stream
/// shards, and trims changes and tombstones that are no longer needed. It also sets back a commit clock that is in
/// the future. It depends only on the replicated state, so the next leader can continue.
/// </summary>
internal sealed class ChangeLogMaintainer(ReplicaTable replicas, StreamCatalogMaintainer streams, NodeParts parts)
    : BackgroundTask(parts.Failed)
{
    /// <summary>The tables whose early trim is logged. A group's entry ends when its disks have space again.</summary>
    private readonly HashSet<(uint Group, uint Table)> _reported = [];

    protected override async Task ActAsync()
    {
        await Task.Delay(parts.Groups.Streams.KeepingPause, parts.Time, Stopping);
        foreach (GroupReplica replica in replicas.All.Where(static one => one.IsServing))
        {
            await MaintainAsync(replica);
        }

        await streams.MaintainAsync(Stopping);
    }

    private async Task MaintainAsync(GroupReplica replica)
    {
        if (!replica.Gate.TryEnter())
        {
            return;
        }

        try
        {
            if (replica.Sequencer.IsClockResetDue && replica.Group != CatalogAuthority.Group)
            {
                await replica.Sequencer.SubmitAsync(new MarkerWrite(0)).WaitAsync(Stopping);
            }

            await replica.Regions.KeepAsync(Stopping);
            bool isDiskLow = parts.IsDiskLow(replica.Log.Members);
            _reported.RemoveWhere(one => !isDiskLow && one.Group == replica.Group);
            foreach (uint table in await replica.Core.Reads.RunAsync(0, replica.Retention.Tables))
            {
                await RollShardAsync(replica, table);
                var trim = new ChangeTrim(table, ChangeTrim.Everything, replica.Retention);
                if (await replica.Core.Reads.RunAsync(table, () => trim.IsNeeded(replica.State)))
                {
                    await replica.Sequencer.SubmitAsync(trim).WaitAsync(Stopping);
                }

                if (isDiskLow)
                {
                    await TrimEarlyAsync(replica, table);
                }
            }
        }
        catch (StoreException failure) when (failure.IsRecoverable)
        {
            // The replica has recorded the damage, and the next leader continues.
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    /// <summary>Gives up the records that only a longer retention keeps, so that they do not stop writes.</summary>
    private async Task TrimEarlyAsync(GroupReplica replica, uint table)
    {
        (ChangeRetention whole, ChangeRetention shortened) = (replica.Retention, replica.Retention.Shortened());
        if (!await replica.Core.Reads.RunAsync(
            table, () => whole.RetentionOf(table) is not null && shortened.NextMark(table) > whole.NextMark(table)))
        {
            return;
        }

        // Reported first, because a trim with an unknown outcome may have deleted the records too.
        replica.Core.Metrics.StreamTrimmedEarly();
        if (_reported.Add((replica.Group, table)))
        {
            replica.Core.Events.StreamTrimmedEarly(streams.NameOf(table), replica.Group);
        }

        await replica.Sequencer.SubmitAsync(new ChangeTrim(table, ChangeTrim.Everything, shortened))
            .WaitAsync(Stopping);
    }

    /// <summary>
    /// Closes the open shard if it is old enough. If the write is not applied, the next iteration retries it.
    /// </summary>
    private async Task RollShardAsync(GroupReplica replica, uint table)
    {
        if (replica.FindSchema(table) is not { Stream: { } stream } schema)
        {
            return;
        }

        var shards = new ShardRegistry(
            replica.State,
            key => replica.State.Get(ColumnFamily.Meta, key) is { } stored
                ? new ReadOnlyMemory<byte>(stored)
                : default(ReadOnlyMemory<byte>?));
        long now = replica.Core.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        long duration = (long)parts.Groups.Streams.ShardDuration.TotalMilliseconds;
        if (await replica.Core.Reads.RunAsync(table, () => shards.FindOpen(table, stream.Id)) is { } open
            && Math.Abs(now - open.StartedAtMs) >= duration) // a wrong clock may have started it in the future
        {
            var roll = new ShardRoll(new TableVersion(table, schema.Version), stream.Id, open.StartIndex);
            await replica.Sequencer.SubmitAsync(roll).WaitAsync(Stopping);
        }
    }
}
