using System.Buffers.Binary;
using DynaCluster.Model;

namespace DynaCluster.Storage.Records;

/// <summary>
/// On-disk keys of the Meta column family. A key starts with the marker byte (mark) of its record kind. Records that
/// are deleted with their table start with a shared mark instead, and have their own mark after the table id:
/// <code>mark u8 [| table u32 | more] or shared mark u8 | table u32 | mark u8 | more</code>
/// Shards and trim marks outlive their tables.
/// </summary>
public static class MetaKeys
{
    internal static ReadOnlySpan<byte> State => [unchecked((byte)RecordKind.GroupState)];

    public static ReadOnlySpan<byte> Membership => [unchecked((byte)RecordKind.Membership)];

    /// <summary>The key range of all records of a kind that has no shared mark.</summary>
    public static (byte[] Low, byte[] High) All(RecordKind kind) => ([kind.Mark()], [(byte)(kind.Mark() + 1)]);

    /// <summary>
    /// The key range of the records with the shared mark, which are deleted when the table is dropped.
    /// </summary>
    internal static (byte[] Low, byte[] High) OfTable(uint table)
    {
        byte[] low = [RecordKind.TableTotals.SharedMark(), 0, 0, 0, 0];
        byte[] high = [.. low];
        BinaryPrimitives.WriteUInt32BigEndian(low.AsSpan(1), table);
        BinaryPrimitives.WriteUInt32BigEndian(high.AsSpan(1), table + 1);
        return (low, high);
    }

    /// <param name="more">A suffix that distinguishes the table's records of this kind; empty if there is only
    /// one.</param>
    public static byte[] Of(RecordKind kind, uint table, ReadOnlySpan<byte> more = default)
    {
        byte shared = kind.SharedMark();
        int moreAt = 1 + sizeof(uint) + (shared == 0 ? 0 : 1);
        byte[] key = new byte[moreAt + more.Length];
        key[moreAt - 1] = kind.Mark();
        key[0] = shared == 0 ? kind.Mark() : shared;
        BinaryPrimitives.WriteUInt32BigEndian(key.AsSpan(1), table);
        more.CopyTo(key.AsSpan(moreAt));
        return key;
    }

    /// <summary>The key prefix of all shards of a table.</summary>
    public static byte[] Shards(uint table) => Of(RecordKind.Shard, table);

    /// <summary>The key prefix of all shards of one stream.</summary>
    public static byte[] Shards(uint table, uint stream)
    {
        Span<byte> more = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(more, stream);
        return Of(RecordKind.Shard, table, more);
    }

    /// <param name="start">The first log index whose changes belong to the shard.</param>
    public static byte[] Shard(uint table, uint stream, long start)
    {
        Span<byte> more = stackalloc byte[sizeof(uint) + sizeof(long)];
        BinaryPrimitives.WriteUInt32BigEndian(more, stream);
        BinaryPrimitives.WriteInt64BigEndian(more[sizeof(uint)..], start);
        return Of(RecordKind.Shard, table, more);
    }

    /// <summary>Reads the table id from any key that has one.</summary>
    public static uint TableOf(ReadOnlySpan<byte> key)
    {
        Invariant.That(key.Length >= 1 + sizeof(uint));
        return BinaryPrimitives.ReadUInt32BigEndian(key[1..]);
    }
}
