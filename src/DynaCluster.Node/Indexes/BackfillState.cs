using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Indexes;

/// <summary>
/// A group's progress in backfilling a GSI with the items that existed before it. On-disk format, little-endian:
/// <code>format u8 = 1 | finished u8 | items u64 | storage key of the last item scanned</code>
/// </summary>
/// <param name="Items">Number of items scanned so far.</param>
/// <param name="Last">Storage key of the last item scanned; empty if there is none yet.</param>
internal readonly record struct BackfillState(bool Finished, ulong Items, ReadOnlyMemory<byte> Last)
{
    private const byte Format = 1;
    private const int HeaderBytes = 2 + sizeof(ulong);

    public static BackfillState Read(PartitionState state, uint index)
        => Decode(state.Get(ColumnFamily.Meta, ChangeKeys.Backfill(index)));

    /// <summary>The first index of a table that the group has yet to backfill, or null.</summary>
    public static GlobalIndexSchema? FindUnfinished(PartitionState state, TableSchema? table)
        => table?.GlobalIndexes.FirstOrDefault(index => index.Backfill && !Read(state, index.Id).Finished);

    /// <param name="value">The stored state; empty if the backfill has not begun.</param>
    public static BackfillState Decode(ReadOnlyMemory<byte> value)
    {
        if (value.IsEmpty)
        {
            return default;
        }

        Invariant.That(value.Length >= HeaderBytes && value.Span[0] == Format);
        return new BackfillState(
            value.Span[1] != 0, BinaryPrimitives.ReadUInt64LittleEndian(value.Span[2..]), value[HeaderBytes..]);
    }

    public byte[] Encode()
    {
        byte[] value = new byte[HeaderBytes + Last.Length];
        value[0] = Format;
        value[1] = Finished ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(2), Items);
        Last.Span.CopyTo(value.AsSpan(HeaderBytes));
        return value;
    }
}
