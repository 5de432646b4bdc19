using System.Buffers.Binary;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Keys;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Splitting;

/// <summary>
/// Finishes a split on the leader of each half. A child first waits until its parent has delivered the earlier changes
/// to the GSIs. Then each half deletes its orphans: the other half's records that are ordered by time. A group does not
/// split again before that.
/// </summary>
internal sealed class SplitCleaner(GroupCore core, IPartitionChannel cluster) : BackgroundTask(core.Failed)
{
    private const int StepBytes = 64 * 1024;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    public static byte[] SweepKey => [RecordKind.OrphanSweep.Mark()];

    /// <returns>The key from which the sweep continues; null if the split is finished.</returns>
    public static byte[]? FindPosition(PartitionState state) => state.Get(ColumnFamily.Meta, SweepKey);

    protected override async Task ActAsync()
    {
        Task changed = core.SchemasChanged.Next;
        GroupMeta meta = core.State.Meta;
        if (!meta.HasSplit || core.Sequencer.Leadership is null
            || await core.Reads.RunAsync(0, () => FindPosition(core.State)) is not { } position)
        {
            await changed.WaitAsync(Stopping);
            return;
        }

        CleanupWrite write = new(meta.RangeEpoch);
        if (await core.Reads.RunOnDiskAsync(0, FindHandovers) is [_, ..] handovers)
        {
            BackfillResponse[] responses = await Task.WhenAll(handovers.Select(AskParentAsync));
            write.Deleted.AddRange(handovers.Where((_, at) => responses[at] is { Error: null, Finished: true })
                .Select(static one => (RecordKind.IndexHandover, ChangeKeys.Handover(one.Table))));
        }
        else
        {
            write.Position = await core.Reads.RunOnDiskAsync(0, () => Sweep(meta, position, write.Deleted));
        }

        await core.Sequencer.SubmitAsync(write).WaitAsync(Stopping);
        await Task.Delay(s_pause, core.Time, Stopping);
    }

    private async Task<BackfillResponse> AskParentAsync(BackfillRequest request)
        => await cluster.AskAsync(request, Stopping);

    private BackfillRequest[] FindHandovers() =>
    [
        .. from origin in GroupSplitter.SplitsOf(core.State)
           where origin.Child == core.State.Group
           from table in core.State.Tables.Known.Keys.Order()
           where core.State.Get(ColumnFamily.Meta, ChangeKeys.Handover(table)) is not null
           select new BackfillRequest { Group = origin.Parent, Table = table, DeliveredIndex = origin.Index - 1 },
    ];

    /// <returns>The next position; null at the end.</returns>
    private byte[]? Sweep(GroupMeta meta, byte[] from, List<(RecordKind, byte[])> deleted)
    {
        int bytes = 0;
        foreach (KeyPrefix prefix in KeyPrefix.Find(core.State, new StateRange(ColumnFamily.LocalIndex, from, []))
            .Where(static one => one.Kind.OnSplit() == SplitRule.Swept))
        {
            byte[] low = from.AsSpan().StartsWith(prefix.Bytes) ? from : prefix.Bytes;
            using IStorageCursor cursor =
                core.State.OpenCursor(ColumnFamily.LocalIndex, low, prefix.All.High, false, CursorUse.LongScan);
            while (cursor.MoveNext())
            {
                if ((bytes += cursor.Key.Length) > StepBytes)
                {
                    return cursor.Key.ToArray();
                }

                ulong hash = prefix.Kind == RecordKind.ExpiryEntry
                    ? KeyCodec.HashOf(ExpiryKeys.ItemOf(cursor.Key))
                    : BinaryPrimitives.ReadUInt64BigEndian(TombstoneKeys.RestOf(TombstoneKeys.OfTurn(cursor.Key)));
                if (!meta.Owns(hash))
                {
                    deleted.Add((prefix.Kind, cursor.Key.ToArray()));
                }
            }
        }

        deleted.Add((RecordKind.OrphanSweep, SweepKey));
        return null;
    }

    private sealed class CleanupWrite(ulong rangeEpoch) : GroupWrite<ChangeAnswer>
    {
        public List<(RecordKind Kind, byte[] Key)> Deleted { get; } = [];

        public byte[]? Position { get; set; }

        public override TableVersion Table => default;

        public override ulong RangeEpoch => rangeEpoch;

        public override int Bytes => Deleted.Sum(static one => one.Key.Length);

        public override void Evaluate(Evaluation evaluation)
        {
            Deleted.ForEach(one => evaluation.Delete(one.Kind, one.Key));
            if (Position is not null)
            {
                evaluation.Put(RecordKind.OrphanSweep, SweepKey, Position);
            }

            Decide(new ChangeAnswer(null));
        }

        protected override ChangeAnswer Failure(RequestError error) => new(error);
    }
}
