using DynaCluster.Model.Changes;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Runs the compactions that a replica's store requests for deleted data. One replica of the node compacts at a time,
/// and then pauses for as long as that took, unless the disk is nearly full.
/// </summary>
internal sealed class DeletionReclaimer : BackgroundTask
{
    private static readonly TimeSpan s_slotPause = TimeSpan.FromMilliseconds(100);

    private readonly GroupCore _core;
    private readonly NodeParts _parts;
    private readonly SemaphoreSlim _compactionSlot;
    private readonly ChangeSignal _requested = new();
    private volatile bool _isDue;

    public DeletionReclaimer(GroupCore core, NodeParts parts, SemaphoreSlim compactionSlot)
        : base(core.Failed)
    {
        (_core, _parts, _compactionSlot) = (core, parts, compactionSlot);
        core.State.ReclaimDue = () =>
        {
            _isDue = true;
            _requested.Pulse();
        };
        core.State.NoteDeletedEarlier(FindDeleted(core.State));
    }

    /// <summary>The ranges of dropped tables and of trimmed changes. A stop may have come before their compaction.
    /// </summary>
    internal static IEnumerable<DeletedRange> FindDeleted(PartitionState state)
    {
        foreach (DeletedRange range in state.Tables.Dropped.SelectMany(EntryWriter.RangesOf))
        {
            yield return range;
        }

        (byte[] low, byte[] high) = MetaKeys.All(RecordKind.TrimMark);
        using IStorageCursor marks = state.OpenCursor(ColumnFamily.Meta, low, high, reverse: false);
        while (marks.MoveNext())
        {
            uint table = MetaKeys.TableOf(marks.Key);
            ChangeOffset mark = ChangeRetention.MarkOf(marks.Value.ToArray());
            yield return new DeletedRange(ColumnFamily.Changes, default(ChangeOffset).Key(table), mark.Key(table));
        }
    }

    protected override async Task ActAsync()
    {
        Task requested = _requested.Next;
        if (!_isDue)
        {
            await requested.WaitAsync(Stopping);
            return;
        }

        while (!_compactionSlot.Wait(0))
        {
            await Task.Delay(s_slotPause, _core.Time, Stopping);
        }

        try
        {
            _isDue = false;
            long begun = _core.Time.GetTimestamp();
            await Task.Factory.StartNew(
                () => _core.State.Reclaim(Stopping), Stopping, TaskCreationOptions.LongRunning, _parts.FlushScheduler);
            TimeSpan withPause = 2 * _core.Time.GetElapsedTime(begun);
            while (withPause - _core.Time.GetElapsedTime(begun) > s_slotPause
                && !_parts.Cluster.Disks.Own.IsNearlyFull)
            {
                await Task.Delay(s_slotPause, _core.Time, Stopping);
            }
        }
        finally
        {
            _compactionSlot.Release();
        }
    }
}
