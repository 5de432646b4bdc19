using System.Buffers.Binary;
using DynaCluster.Model.Items;
using DynaCluster.Model.Numbers;
using DynaCluster.Model.Tables;

namespace DynaCluster.Storage.Records;

/// <summary>
/// Keys of the TTL expiry index, which is stored with a table's LSIs (whose ids start at 1). It has one key for each
/// item with an expiry time, ordered by that time. Big-endian; a golden test pins the layout:
/// <code>entry := table u32 | 00 | generation of time to live u32 | seconds u64 | storage key of the item</code>
/// Seconds is the integer part of the item's TTL attribute, as Unix time. An attribute that is not a number, is
/// negative or is too large means no expiry. Entries have no value.
/// </summary>
public static class ExpiryKeys
{
    private const int MarkAt = sizeof(uint);
    private const int GenerationAt = MarkAt + 1;
    private const int SecondsAt = GenerationAt + sizeof(uint);
    private const int ItemAt = SecondsAt + sizeof(ulong);

    /// <summary>The key of an item's expiry entry; null if there is no item, or it has no expiry time.</summary>
    /// <param name="storageKey">The storage key of the item.</param>
    public static byte[]? KeyOf(TableSchema table, MapView item, ReadOnlySpan<byte> storageKey)
        => table.Ttl is { } ttl && TryReadSeconds(ttl, item, out long seconds)
            ? Key(table.Id, ttl.Generation, seconds, storageKey)
            : null;

    public static byte[] Key(uint table, uint generation, long seconds, ReadOnlySpan<byte> storageKey)
    {
        byte[] key = new byte[ItemAt + storageKey.Length];
        BinaryPrimitives.WriteUInt32BigEndian(key, table);
        key[MarkAt] = RecordKind.ExpiryEntry.Mark();
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(GenerationAt), generation);
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(SecondsAt), (ulong)seconds);
        storageKey.CopyTo(key.AsSpan(ItemAt));
        return key;
    }

    /// <summary>The lower bound of the entries that expire at or after a time.</summary>
    public static byte[] Edge(uint table, uint generation, long seconds) => Key(table, generation, seconds, []);

    /// <summary>The lower bound of the entries of this and later generations.</summary>
    public static byte[] GenerationEdge(uint table, uint generation) => Edge(table, generation, 0)[..SecondsAt];

    /// <summary>The exclusive upper bound of the table's expiry entries.</summary>
    public static byte[] End(uint table)
    {
        byte[] end = new byte[GenerationAt];
        BinaryPrimitives.WriteUInt32BigEndian(end, table);
        end[MarkAt] = (byte)(RecordKind.ExpiryEntry.Mark() + 1);
        return end;
    }

    public static uint TableOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key);

    public static uint GenerationOf(ReadOnlySpan<byte> key)
        => BinaryPrimitives.ReadUInt32BigEndian(key[GenerationAt..]);

    public static long SecondsOf(ReadOnlySpan<byte> key)
        => (long)BinaryPrimitives.ReadUInt64BigEndian(key[SecondsAt..]);

    /// <summary>The storage key of the item.</summary>
    public static ReadOnlySpan<byte> ItemOf(ReadOnlySpan<byte> key) => key[ItemAt..];

    /// <summary>Reads the expiry time of an item.</summary>
    /// <returns>False if the item has no expiry time.</returns>
    public static bool TryReadSeconds(TtlSchema ttl, MapView item, out long seconds)
    {
        seconds = 0;
        if (!item.TryGet(ttl.AttributeUtf8.Span, out AttributeView value) || value.Type != AttributeType.Number)
        {
            return false;
        }

        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        ReadOnlySpan<byte> digits = text[..NumberCodec.Format(value.Bytes, text)];
        int point = digits.IndexOf((byte)'.');
        digits = point < 0 ? digits : digits[..point];
        return digits[0] != (byte)'-'
            && System.Buffers.Text.Utf8Parser.TryParse(digits, out seconds, out int read) && read == digits.Length;
    }
}
