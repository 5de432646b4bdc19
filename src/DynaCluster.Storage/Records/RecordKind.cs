using DynaCluster.Model;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Records;

/// <summary>
/// Every kind of record in a group's state. The value is part of the on-disk format and locates the kind's keys: column
/// family, a marker byte shared with other kinds (00: none), and its own marker byte. To add a kind, add it here,
/// decide whether it is on the overlay (<see cref="RecordKinds.IsOnOverlay"/>), and add a row to
/// docs/internals/formats.md.
/// </summary>
public enum RecordKind : uint
{
    Item = 0x01_00_00,

    ExpiryEntry = 0x02_00_00,

    /// <summary>The mark of the first LSI. Marks 01 to 05 are the ids of a table's LSIs.</summary>
    LocalIndexEntry = 0x02_00_01,
    BulkReceipt = 0x02_00_FC,
    RewindMark = 0x02_00_FD,
    Tombstone = 0x02_00_FE,
    TombstoneTurn = 0x02_00_FF,

    /// <summary>
    /// Keys begin with the GSI's id, whose first byte is 0x80 or higher, unlike that of any table id.
    /// </summary>
    GlobalIndexEntry = 0x02_80_00,

    GroupState = 0x03_00_01,
    Schema = 0x03_00_02,
    DroppedTable = 0x03_00_03,
    Membership = 0x03_00_05,
    Shard = 0x03_00_06,
    TrimMark = 0x03_00_07,
    PreparedTransaction = 0x03_00_08,
    DecidedTransaction = 0x03_00_09,
    JournalState = 0x03_00_0A,
    Recording = 0x03_00_0B,
    KinesisFeed = 0x03_00_0C,
    KinesisCheckpoint = 0x03_00_0D,
    Split = 0x03_00_0E,
    OrphanSweep = 0x03_00_0F,

    /// <summary>This and all other kinds with the shared mark 04 are deleted with their table or GSI.</summary>
    TableTotals = 0x03_04_01,
    ItemCollection = 0x03_04_02,
    IndexWatermark = 0x03_04_03,
    IndexBackfill = 0x03_04_04,
    ShippingPlace = 0x03_04_05,
    IndexHandover = 0x03_04_06,
    ExpiryBackfill = 0x03_04_10,

    Change = 0x04_00_00,

    /// <summary>One kind covers all catalog records, because the catalog defines its own keys.</summary>
    Catalog = 0x05_00_00,
}

/// <summary>What a split does with the records of a kind.</summary>
public enum SplitRule
{
    /// <summary>Both halves keep all of them.</summary>
    Copied,

    /// <summary>A hash follows the key's prefix, and each half deletes the other's range.</summary>
    ByHash,

    /// <summary>They are ordered by time, so each half deletes the other's in the background.</summary>
    Swept,

    /// <summary>The split's entry writes each half's records.</summary>
    Rewritten,
}

/// <summary>Properties derived from a record's kind.</summary>
public static class RecordKinds
{
    private const int MarkAt = sizeof(uint);

    /// <summary>The kinds whose changes invalidate caches. GetItem, Query and Scan show no others, except for LSI
    /// entries, which change only with their items.</summary>
    public static ReadOnlySpan<RecordKind> Tagged => [RecordKind.Item, RecordKind.GlobalIndexEntry];

    public static ColumnFamily Family(this RecordKind kind) => (ColumnFamily)((uint)kind >> 16);

    /// <summary>The kind's own marker byte. The class that builds the kind's keys defines its position.</summary>
    public static byte Mark(this RecordKind kind) => unchecked((byte)kind);

    /// <summary>The marker byte that the kind shares with other kinds; 0 if there is none.</summary>
    public static byte SharedMark(this RecordKind kind) => unchecked((byte)((uint)kind >> 8));

    /// <summary>
    /// Whether the next write sees a value that is in the log but not yet applied. Evaluation reads no other kinds. The
    /// overlay excludes records that only reads and background tasks use, and the group's own bookkeeping.
    /// </summary>
    public static bool IsOnOverlay(this RecordKind kind) => kind
        is RecordKind.Item or RecordKind.GlobalIndexEntry or RecordKind.Tombstone or RecordKind.Catalog
        or RecordKind.Shard or RecordKind.TrimMark or RecordKind.ItemCollection or RecordKind.IndexWatermark
        or RecordKind.IndexBackfill or RecordKind.ShippingPlace or RecordKind.ExpiryBackfill
        or RecordKind.PreparedTransaction or RecordKind.DecidedTransaction
        or RecordKind.JournalState or RecordKind.KinesisCheckpoint or RecordKind.RewindMark or RecordKind.BulkReceipt;

    /// <summary>There is no default, so that a new kind must choose its rule (hazard E20).</summary>
    public static SplitRule OnSplit(this RecordKind kind) => kind switch
    {
        RecordKind.Item or RecordKind.LocalIndexEntry or RecordKind.GlobalIndexEntry or RecordKind.Tombstone
            or RecordKind.ItemCollection or RecordKind.RewindMark or RecordKind.BulkReceipt => SplitRule.ByHash,
        RecordKind.ExpiryEntry or RecordKind.TombstoneTurn => SplitRule.Swept,
        RecordKind.Schema or RecordKind.DroppedTable or RecordKind.TrimMark or RecordKind.PreparedTransaction
            or RecordKind.DecidedTransaction or RecordKind.IndexWatermark or RecordKind.IndexBackfill
            or RecordKind.ShippingPlace or RecordKind.ExpiryBackfill or RecordKind.Change or RecordKind.Catalog
            => SplitRule.Copied,
        RecordKind.GroupState or RecordKind.Membership or RecordKind.Shard or RecordKind.JournalState
            or RecordKind.Recording or RecordKind.KinesisFeed or RecordKind.KinesisCheckpoint or RecordKind.Split
            or RecordKind.OrphanSweep or RecordKind.TableTotals or RecordKind.IndexHandover => SplitRule.Rewritten,
        _ => throw new InvariantBrokenException("every kind of record has a split rule"),
    };

    /// <summary>Whether background tasks are notified of each put of this kind as soon as it is applied.</summary>
    public static bool IsWatched(this RecordKind kind) => kind == RecordKind.ExpiryEntry;

    /// <summary>Whether the entry that drops a table or a GSI deletes its records of this kind.</summary>
    public static bool IsDeletedWithTable(this RecordKind kind)
        => kind == RecordKind.Schema || kind.Family() is ColumnFamily.Items or ColumnFamily.LocalIndex
            || kind.SharedMark() == RecordKind.TableTotals.SharedMark();

    /// <summary>Whether a key from the kind's column family belongs to this kind.</summary>
    public static bool Holds(this RecordKind kind, ReadOnlySpan<byte> key) => kind.Family() switch
    {
        ColumnFamily.LocalIndex when key[0] >= RecordKind.GlobalIndexEntry.SharedMark()
            => kind == RecordKind.GlobalIndexEntry,
        ColumnFamily.LocalIndex when key[MarkAt] is >= 1 and <= Limits.LocalIndexesMax
            => kind == RecordKind.LocalIndexEntry,
        ColumnFamily.LocalIndex => kind.SharedMark() == 0 && key[MarkAt] == kind.Mark(),
        ColumnFamily.Meta when kind.SharedMark() != 0
            => key[0] == kind.SharedMark() && key[1 + MarkAt] == kind.Mark(),
        ColumnFamily.Meta => key[0] == kind.Mark(),
        _ => true,
    };
}
