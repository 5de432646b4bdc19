using System.Buffers.Binary;
using DynaCluster.Model.Keys;
using DynaCluster.Node.Splitting;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Regions;
using DynaCluster.Tests.Node.Sequencing;
using DynaCluster.Tests.Routing.Links;

namespace DynaCluster.Tests.Node.Splitting;

public sealed class SplitCleanerTests
{
    private const ulong Cut = 1UL << 63;

    [Fact]
    public void A_sweep_in_several_steps_deletes_exactly_the_tombstone_records_of_the_other_half()
        => RegionsBed.Run(2, async regions =>
        {
            SequencerBed bed = regions[1];
            byte[][] keys = [.. Enumerable.Range(0, 100).Select(static at => NodeItems.Key($"{at}".PadRight(2000)))];
            await Task.WhenAll(keys.Select(key => bed.DeleteAsync(key)));
            GroupSplit split = new() { Parent = 1, Child = 2, RangeEpoch = bed.State.Meta.RangeEpoch, Hash = Cut };
            split.HighHash = ulong.MaxValue;
            split.Founders.Add(new SplitFounder { ParentReplica = 1, Replica = 2 });
            GroupSplitter splitter = new(bed.Core, new Random(1), static () => false);
            Assert.NotNull((await splitter.AnswerAsync(split)).Split);

            await using SplitCleaner cleaner = new(bed.Core, new ScriptedGroups());
            cleaner.Start();
            await bed.PassAsync(TimeSpan.FromSeconds(1));

            Assert.Null(SplitCleaner.FindPosition(bed.State));
            Assert.Equal(
                keys.Select(key => KeyCodec.HashOf(NodeItems.StorageKey(bed.Definition, key)))
                    .Where(static hash => hash < Cut).Order(),
                ScheduledHashes(bed).Order());
        });

    /// <summary>The hashes of the tombstones that are scheduled to be purged.</summary>
    private static IEnumerable<ulong> ScheduledHashes(SequencerBed bed)
    {
        using IStorageCursor cursor = bed.State.OpenCursor(
            ColumnFamily.LocalIndex, TombstoneKeys.TurnEdge(bed.Definition.Id, 0), [], reverse: false);
        while (cursor.MoveNext())
        {
            yield return BinaryPrimitives.ReadUInt64BigEndian(TombstoneKeys.RestOf(TombstoneKeys.OfTurn(cursor.Key)));
        }
    }
}
