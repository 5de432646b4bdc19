using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Keys of the progress records stored with the change log. A base table has, per source group, the offset up to which
/// its changes are applied (little-endian: log index i64 | ordinal u32), and per region a ShippingRecord. A GSI has a
/// BackfillState.
/// </summary>
internal static class ChangeKeys
{
    private const int OffsetBytes = sizeof(long) + sizeof(uint);

    public static byte[] Watermark(uint table, uint sourceGroup)
        => Key(RecordKind.IndexWatermark, table, sourceGroup);

    /// <summary>An offset up to which every destination has this group's changes. It is stored like a watermark of the
    /// catalog's group, which is never a source.</summary>
    public static byte[] Delivered(uint table) => Watermark(table, sourceGroup: 0);

    public static byte[] Shipping(uint table, uint region) => Key(RecordKind.ShippingPlace, table, region);

    public static byte[] Backfill(uint index) => MetaKeys.Of(RecordKind.IndexBackfill, index);

    /// <summary>Exists in a new group until its parent has delivered the table's earlier changes to the GSIs.
    /// The value is the offset of the parent's own origin; older versions leave it empty.</summary>
    public static byte[] Handover(uint table) => MetaKeys.Of(RecordKind.IndexHandover, table);

    /// <summary>The ids of all tables for which the group keeps changes, in ascending order.</summary>
    public static IReadOnlySet<uint> TablesWithChanges(PartitionState state)
    {
        SortedSet<uint> tables = [];
        for (uint next = 0; ; next = checked(tables.Max + 1))
        {
            using IStorageCursor cursor =
                state.OpenCursor(ColumnFamily.Changes, default(ChangeOffset).Key(next), [], reverse: false);
            if (!cursor.MoveNext())
            {
                return tables;
            }

            tables.Add(ChangeOffset.TableOf(cursor.Key));
        }
    }

    public static byte[] Encode(ChangeOffset offset)
    {
        byte[] value = new byte[OffsetBytes];
        BinaryPrimitives.WriteInt64LittleEndian(value, offset.Index);
        BinaryPrimitives.WriteUInt32LittleEndian(value.AsSpan(sizeof(long)), offset.Ordinal);
        return value;
    }

    /// <param name="value">Empty if no change has been applied yet.</param>
    public static ChangeOffset DecodeOffset(ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
        {
            return default;
        }

        Invariant.That(value.Length == OffsetBytes);
        return new ChangeOffset(
            BinaryPrimitives.ReadInt64LittleEndian(value),
            BinaryPrimitives.ReadUInt32LittleEndian(value[sizeof(long)..]));
    }

    private static byte[] Key(RecordKind kind, uint table, uint id)
    {
        Span<byte> suffix = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(suffix, id);
        return MetaKeys.Of(kind, table, suffix);
    }
}
