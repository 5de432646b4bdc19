using System.Buffers.Binary;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Log;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Expiry;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Tests.Storage.Records;

public sealed class RecordKindTests
{
    private const uint Table = 5;
    private const uint Index = GlobalIndexSchema.FirstId + 1;
    private static readonly byte[] s_item = Key(Table, 0, 0, 0, 0, 0, 0, 0, 9, 0x61, 0, 1);

    public static TheoryData<RecordKind> Kinds => [.. Enum.GetValues<RecordKind>()];

    [Fact]
    public void No_two_kinds_have_one_number()
        => Assert.Equal(Enum.GetNames<RecordKind>().Length, Enum.GetValues<RecordKind>().Distinct().Count());

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_key_belongs_to_its_kind_and_no_other(RecordKind kind)
        => Assert.Equal([kind], KindsOf(kind.Family(), Sample(kind)));

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Dropping_a_table_and_its_index_deletes_what_goes_with_them(RecordKind kind)
    {
        using var state = new PartitionState(1, new MemoryEngine(), TimeProvider.System, faults: null);
        using var writer = new EntryWriter();
        writer.BeginBarrier();
        byte[] barrier = writer.Finish(default);
        writer.BeginEffects();
        writer.Put(kind.Family(), Sample(kind), [1]);
        byte[] effects = writer.Finish(new EntryHeader(1, 1, 0, 0));
        writer.BeginDropTable(Table);
        byte[] table = writer.Finish(default);
        writer.BeginDropTable(Index);
        byte[] index = writer.Finish(default);
        byte[][] entries = [barrier, effects, table, index];
        state.Apply(
            [.. entries.Select((entry, at) => new LogEntry(at + 1, 1, LogEntryKind.Application, entry))],
            new ApplyVerdict[entries.Length]);
        Assert.Equal(kind.IsDeletedWithTable(), state.Get(kind.Family(), Sample(kind)) is null);
    }

    /// <summary>Every key in a state is of a kind that the register has, and of one only.</summary>
    internal static void AssertDeclared(MemoryEngine state)
    {
        foreach (ColumnFamily family in Enum.GetValues<ColumnFamily>())
        {
            using IStorageCursor cursor = state.OpenCursor(family, default, default, reverse: false);
            while (cursor.MoveNext())
            {
                Assert.True(
                    KindsOf(family, cursor.Key.ToArray()).Length == 1,
                    $"{family} {Convert.ToHexString(cursor.Key)} is of no kind in RecordKind, or of several");
            }
        }
    }

    private static RecordKind[] KindsOf(ColumnFamily family, byte[] key)
        => [.. Enum.GetValues<RecordKind>().Where(kind => kind.Family() == family && kind.Holds(key))];

    private static byte[] Sample(RecordKind kind) => kind switch
    {
        RecordKind.Item => s_item,
        RecordKind.ExpiryEntry => ExpiryKeys.Key(Table, 1, 77, s_item),
        RecordKind.LocalIndexEntry => Key(Table, 3, 0, 0, 0, 0, 0, 0, 0, 9),
        RecordKind.BulkReceipt => BulkReceipts.KeyOf(s_item),
        RecordKind.RewindMark => RewindMarks.KeyOf(s_item),
        RecordKind.Tombstone => TombstoneKeys.Of(s_item),
        RecordKind.TombstoneTurn => TombstoneKeys.TurnOf(77, s_item),
        RecordKind.GlobalIndexEntry => Key(Index, 0, 0, 0, 0, 0, 0, 0, 9),
        RecordKind.GroupState => [1],
        RecordKind.Membership => [5],
        RecordKind.Shard => MetaKeys.Shard(Table, 1, 7),
        RecordKind.TableTotals => TableTotals.Key(Table),
        RecordKind.IndexWatermark => ChangeKeys.Watermark(Table, 4),
        RecordKind.IndexBackfill => ChangeKeys.Backfill(Index),
        RecordKind.ShippingPlace => ChangeKeys.Shipping(Table, 4),
        RecordKind.ExpiryBackfill => BackfillMark.Key(Table),
        RecordKind.Change => new ChangeOffset(7, 1).Key(Table),
        RecordKind.Catalog => CatalogKeys.Table("1", "a"),
        _ => MetaKeys.Of(kind, Table),
    };

    private static byte[] Key(uint id, params byte[] rest)
    {
        byte[] key = [0, 0, 0, 0, .. rest];
        BinaryPrimitives.WriteUInt32BigEndian(key, id);
        return key;
    }
}
