using System.Buffers.Binary;

namespace DynaCluster.Storage.Records;

/// <summary>
/// Keys of tombstones, which are stored after all of a table's LSIs. Big-endian; a test pins the layout:
/// <code>
/// tombstone := table u32 | FE | item's storage key without the table id
/// turn      := table u32 | FF | hybrid time at which retention began u64 | item's storage key without the table id
/// </code>
/// The first key finds a tombstone by its item's key; the second (its "turn") finds it by time, for purging. Both
/// values are a delete marker's header. A turn is stale if its tombstone now has a different value.
/// </summary>
public static class TombstoneKeys
{
    private const int MarkAt = sizeof(uint);
    private const int SuffixAt = MarkAt + 1;
    private const int TurnItemAt = SuffixAt + sizeof(ulong);

    /// <summary>The key of an item's tombstone.</summary>
    /// <param name="itemKey">Storage key of the item.</param>
    public static byte[] Of(ReadOnlySpan<byte> itemKey)
    {
        byte[] key = new byte[itemKey.Length + 1];
        itemKey[..MarkAt].CopyTo(key);
        key[MarkAt] = RecordKind.Tombstone.Mark();
        itemKey[MarkAt..].CopyTo(key.AsSpan(SuffixAt));
        return key;
    }

    /// <summary>The lower bound of a table's tombstones for the items at or after a key.</summary>
    /// <param name="rest">An item's storage key without the table id, or a prefix of it; empty for all items.</param>
    public static byte[] Edge(uint table, ReadOnlySpan<byte> rest) => Key(table, RecordKind.Tombstone, rest);

    /// <summary>The exclusive upper bound of a table's tombstones, where its by-time keys (turns) begin.</summary>
    public static byte[] End(uint table) => Key(table, RecordKind.TombstoneTurn, []);

    /// <param name="since">The hybrid logical clock time at which retention began.</param>
    /// <param name="itemKey">Storage key of the item.</param>
    public static byte[] TurnOf(ulong since, ReadOnlySpan<byte> itemKey)
    {
        byte[] key = new byte[TurnItemAt + itemKey.Length - MarkAt];
        itemKey[..MarkAt].CopyTo(key);
        key[MarkAt] = RecordKind.TombstoneTurn.Mark();
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(SuffixAt), since);
        itemKey[MarkAt..].CopyTo(key.AsSpan(TurnItemAt));
        return key;
    }

    /// <summary>The lower bound of the by-time keys (turns) at or after a time.</summary>
    public static byte[] TurnEdge(uint table, ulong since)
    {
        byte[] key = new byte[TurnItemAt];
        BinaryPrimitives.WriteUInt32BigEndian(key, table);
        key[MarkAt] = RecordKind.TombstoneTurn.Mark();
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(SuffixAt), since);
        return key;
    }

    /// <summary>Converts a by-time key (turn) to the key of its tombstone.</summary>
    public static byte[] OfTurn(ReadOnlySpan<byte> turn)
    {
        byte[] key = new byte[turn.Length - sizeof(ulong)];
        turn[..MarkAt].CopyTo(key);
        key[MarkAt] = RecordKind.Tombstone.Mark();
        turn[TurnItemAt..].CopyTo(key.AsSpan(SuffixAt));
        return key;
    }

    /// <summary>Extracts the item's storage key, without the table id, from a tombstone's key.</summary>
    public static ReadOnlySpan<byte> RestOf(ReadOnlySpan<byte> key) => key[SuffixAt..];

    /// <summary>The table of any storage key.</summary>
    public static uint TableOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt32BigEndian(key);

    private static byte[] Key(uint table, RecordKind kind, ReadOnlySpan<byte> rest)
    {
        byte[] key = new byte[SuffixAt + rest.Length];
        BinaryPrimitives.WriteUInt32BigEndian(key, table);
        key[MarkAt] = kind.Mark();
        rest.CopyTo(key.AsSpan(SuffixAt));
        return key;
    }
}
