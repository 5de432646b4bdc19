using System.Buffers.Binary;
using DynaCluster.Model.Keys;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Items;

/// <summary>
/// While a bulk put runs, each item that it has written has a receipt with the record's position in the input. A record
/// that is sent again is therefore not written again, whatever has become of its item meanwhile.
/// <code>key := table u32 | FC | item's storage key without the table id     value := position u64</code>
/// </summary>
internal static class BulkReceipts
{
    /// <summary>The <see cref="SchemaEffect"/> that deletes the receipts of a bulk put that has ended.</summary>
    public static void Change(EntryWriter writer, SchemaChange change)
    {
        if (change is { Before: { BulkPut: not 0 } before, After: { } after } && after.BulkPut != before.BulkPut)
        {
            byte[] prefix = KeyOf(KeyCodec.HashEdge(after.Id, 0).AsSpan(0, sizeof(uint)));
            writer.DeleteRange(ColumnFamily.LocalIndex, prefix, KeyCodec.PrefixEnd(prefix));
        }
    }

    public static byte[] KeyOf(ReadOnlySpan<byte> itemKey)
        => [.. itemKey[..sizeof(uint)], RecordKind.BulkReceipt.Mark(), .. itemKey[sizeof(uint)..]];

    /// <returns>The position of the last record that was written for the item; null if there is none.</returns>
    public static ulong? Read(Evaluation evaluation, ReadOnlySpan<byte> itemKey)
        => evaluation.Read(RecordKind.BulkReceipt, KeyOf(itemKey)) is { } position
            ? BinaryPrimitives.ReadUInt64LittleEndian(position.Span)
            : null;

    public static void Stage(Evaluation evaluation, ReadOnlySpan<byte> itemKey, BulkPosition position)
    {
        byte[] value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, position.Record);
        evaluation.Put(RecordKind.BulkReceipt, KeyOf(itemKey), value);
    }
}
