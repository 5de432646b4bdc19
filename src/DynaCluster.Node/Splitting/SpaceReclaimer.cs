using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Splitting;

/// <summary>
/// Frees the disk space of the half that a replica has lost in a split, without using the node's flusher (hazard E24).
/// It decides from the sizes of the files, so it resumes after a restart.
/// </summary>
/// <param name="scheduler">Runs work that blocks.</param>
/// <param name="compactionSlot">Lets one replica of the node compact at a time.</param>
internal sealed class SpaceReclaimer(GroupCore core, TaskScheduler scheduler, SemaphoreSlim compactionSlot)
    : BackgroundTask(core.Failed)
{
    /// <summary>Lets both halves resume serving before a compaction competes with them.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(1);

    private ulong _reclaimedEpoch = PartitionMap.FoundingEpoch;

    /// <summary>Whether the space has been reclaimed after the split that began this range epoch.</summary>
    public bool IsDone(ulong rangeEpoch) => Volatile.Read(ref _reclaimedEpoch) == rangeEpoch;

    protected override async Task ActAsync()
    {
        Task changed = core.SchemasChanged.Next;
        GroupMeta meta = core.State.Meta;
        if (IsDone(meta.RangeEpoch))
        {
            await changed.WaitAsync(Stopping);
            return;
        }

        await Task.Delay(s_delay, core.Time, Stopping);
        if (compactionSlot.Wait(0))
        {
            try
            {
                await Task.Factory.StartNew(() => Reclaim(meta), Stopping, TaskCreationOptions.LongRunning, scheduler);
                Volatile.Write(ref _reclaimedEpoch, meta.RangeEpoch);
            }
            finally
            {
                compactionSlot.Release();
            }
        }
    }

    private void Reclaim(GroupMeta meta)
    {
        PartitionState state = core.State;
        state.Flush();
        foreach (ColumnFamily family in (ColumnFamily[])[ColumnFamily.Items, ColumnFamily.LocalIndex])
        {
            StateRange all = new(family, [0], [byte.MaxValue]);
            long kept = KeyPrefix.Find(state, all).Sum(one => state.EstimateBytes(
                one.Kind.OnSplit() == SplitRule.ByHash ? one.Between(meta.Hashes.Low, meta.Hashes.High) : one.All));
            if (state.EstimateBytes(all) > 1.1 * kept)
            {
                state.Compact(family, Stopping);
            }
        }
    }
}
