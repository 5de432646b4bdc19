using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Maintains the change logs of the groups that this node leads: detaches regions that lag too far, rolls over stream
/// shards, trims changes and tombstones that are no longer needed, and removes expired streams from the catalog. It
/// also sets back a commit clock that is in the future. It depends only on the replicated state, so the next
/// leader can continue.
/// </summary>
internal sealed class ChangeLogMaintainer(
    ReplicaTable replicas, CatalogAuthority catalog, CatalogView view, NodeParts parts)
    : BackgroundTask(parts.Failed)
{
    protected override async Task ActAsync()
    {
        await Task.Delay(parts.Groups.Streams.KeepingPause, parts.Time, Stopping);
        foreach (GroupReplica replica in replicas.All.Where(static one => one.IsServing))
        {
            await MaintainAsync(replica);
        }

        await RemoveExpiredStreamsAsync();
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
            foreach (uint table in await replica.Core.Reads.RunAsync(0, replica.Retention.Tables))
            {
                await RollShardAsync(replica, table);
                var trim = new ChangeTrim(table, ChangeTrim.Everything, replica.Retention);
                if (await replica.Core.Reads.RunAsync(table, () => trim.IsNeeded(replica.State)))
                {
                    await replica.Sequencer.SubmitAsync(trim).WaitAsync(Stopping);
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

    private async Task RemoveExpiredStreamsAsync()
    {
        foreach (StreamDefinition stream in view.Current.Streams.Where(HasExpired))
        {
            if (!catalog.IsLed)
            {
                return;
            }

            await catalog.DecideAsync(
                (edit, now, _) =>
                {
                    TableRules.RemoveStream(edit, stream, parts.Groups.Streams.Retention, now);
                    return new CatalogResponse();
                },
                stream.CalculateSize(),
                Stopping);
        }
    }

    private bool HasExpired(StreamDefinition stream)
        => replicas.Find(CatalogAuthority.Group)?.Core.Clock.ExpiryTime is { } now
            && TableRules.HasPassed(stream, parts.Groups.Streams.Retention, now);
}
