using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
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
/// depends only on the replicated state, so the next leader can continue.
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
        long now = parts.Time.GetUtcNow().ToUnixTimeMilliseconds();
        if (await replica.Core.Reads.RunAsync(table, () => shards.FindOpen(table, stream.Id)) is { } open
            && now - open.StartedAtMs >= (long)parts.Groups.Streams.ShardDuration.TotalMilliseconds)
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
        => TableRules.HasPassed(stream, parts.Groups.Streams.Retention, parts.Time.GetUtcNow());
}
