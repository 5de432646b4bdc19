using System.IO.Hashing;

namespace DynaCluster.Model.Keys;

/// <summary>
/// The hashes by which caches learn what has changed. A change of an item or of a GSI's entry has three tags: of its
/// key, of its table or index with its ring hash, and of its table or index. A read depends on exactly one of them.
/// Nodes of different versions exchange tags, so the functions must never change.
/// </summary>
public readonly record struct ChangeTags(uint Key, uint Hash, uint Table)
{
    public const int KeyLengthMin = KeyCodec.EdgeLength;

    private const int IdLength = sizeof(uint);

    /// <param name="key">The storage key of an item or of a GSI's entry.</param>
    public static ChangeTags Of(ReadOnlySpan<byte> key)
        => new(OfKey(key), OfKey(key[..KeyCodec.EdgeLength]), OfKey(key[..IdLength]));

    /// <summary>The tag that a read of one item depends on.</summary>
    public static uint OfKey(ReadOnlySpan<byte> key) => unchecked((uint)XxHash3.HashToUInt64(key));

    /// <summary>The tag that a read of a range depends on.</summary>
    /// <param name="isLocalIndex">The keys have an LSI's id after the table's. Such entries change only with their
    /// items, so the table's tags cover them.</param>
    public static uint OfRange(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool isLocalIndex)
    {
        int hashAt = IdLength + (isLocalIndex ? 1 : 0);
        if (low.CommonPrefixLength(high) < hashAt + sizeof(ulong))
        {
            return OfKey(low[..IdLength]);
        }

        return OfKey([.. low[..IdLength], .. low.Slice(hashAt, sizeof(ulong))]);
    }
}
