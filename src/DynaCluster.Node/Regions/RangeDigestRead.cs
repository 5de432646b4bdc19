using System.Buffers.Binary;
using System.IO.Hashing;
using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Node.Regions;

/// <summary>
/// Reads the data that regions use to compare a table: sums of digests over ranges of the hash ring, then the versions
/// in a range. Digests depend only on logical content, so regions may differ in groups, table ids and on-disk formats.
/// </summary>
internal static class RangeDigestRead
{
    /// <summary>Log2 of the number of equal parts of a hash range that one request digests.</summary>
    private const int DigestPartsLog2Max = 16;

    /// <summary>The number of versions between two checks for cancellation.</summary>
    private const int CancellationStep = 4096;

    public static RangeDigestResponse Sum(PartitionState state, RangeDigestRequest request, CancellationToken token)
    {
        int log2 = (int)Math.Min(request.PartsLog2, DigestPartsLog2Max);
        ulong[] digests = new ulong[1 << log2];
        ulong[] versions = new ulong[1 << log2];
        ulong width = log2 == 0 ? 0 : ((request.HighHash - request.LowHash) >> log2) + 1; // 0: one part
        using var walk = new VersionWalk(
            state, request.Table, KeyCodec.HashPrefix(request.LowHash), request.HighHash);
        for (int scanned = 1; walk.MoveNext(); scanned++)
        {
            if (scanned % CancellationStep == 0)
            {
                token.ThrowIfCancellationRequested();
            }

            if (!walk.IsTombstone || (request.Tombstones && walk.Stamp.Time > request.TombstonesAbove))
            {
                ulong hash = BinaryPrimitives.ReadUInt64BigEndian(walk.Key);
                int part = width == 0 ? 0 : (int)((hash - request.LowHash) / width);
                digests[part] = unchecked(digests[part] + DigestOf(walk.Key, walk.Stamp, walk.Item));
                versions[part]++;
            }
        }

        return new RangeDigestResponse { Digests = { digests }, Versions = { versions } };
    }

    public static VersionsResponse List(PartitionState state, VersionsRequest request)
    {
        byte[] low = KeyCodec.HashPrefix(request.LowHash);
        if (request.After.Span.SequenceCompareTo(low) > 0)
        {
            low = [.. request.After.Span, 0];
        }

        VersionsResponse response = new();
        using var walk = new VersionWalk(state, request.Table, low, request.HighHash);
        while (walk.MoveNext())
        {
            if (walk.IsTombstone && !(request.Tombstones && walk.Stamp.Time > request.TombstonesAbove))
            {
                continue;
            }

            if (response.Versions.Count >= Math.Clamp(request.Limit, 1, Limits.VersionsListedMax))
            {
                response.More = true;
                break;
            }

            response.Versions.Add(new VersionedItem
            {
                Key = ByteString.CopyFrom(walk.Key),
                Time = walk.Stamp.Time,
                Region = walk.Stamp.Region,
                Digest = DigestOf(walk.Key, walk.Stamp, walk.Item),
            });
        }

        return response;
    }

    /// <summary>
    /// Computes the XXH3-64 of the item, seeded with the XXH3-64 of the key, the version timestamp's time (u64) and its
    /// region (u32), both little-endian. Regions compare these digests, so a golden test pins them.
    /// </summary>
    /// <param name="key">The storage key without the table id.</param>
    /// <param name="item">The encoded item; empty for a tombstone.</param>
    public static ulong DigestOf(ReadOnlySpan<byte> key, VersionStamp stamp, ReadOnlySpan<byte> item)
    {
        Span<byte> head = stackalloc byte[KeyBytesMax + sizeof(ulong) + sizeof(uint)];
        key.CopyTo(head);
        BinaryPrimitives.WriteUInt64LittleEndian(head[key.Length..], stamp.Time);
        BinaryPrimitives.WriteUInt32LittleEndian(head[(key.Length + sizeof(ulong))..], stamp.Region);
        ulong seed = XxHash3.HashToUInt64(head[..(key.Length + sizeof(ulong) + sizeof(uint))]);
        return XxHash3.HashToUInt64(item, unchecked((long)seed));
    }

    /// <summary>
    /// The size of the hash, a partition key with every byte escaped, its terminator, and a sort key.
    /// </summary>
    private const int KeyBytesMax =
        sizeof(ulong) + (2 * Limits.PartitionKeyBytesMax) + 2 + Limits.SortKeyBytesMax;
}
