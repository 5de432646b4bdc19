using System.Buffers.Binary;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Replication.Comparing;

/// <summary>
/// Restricts the copy of a group's items to the hash ranges in which another region differs, skipping the rest.
/// </summary>
/// <param name="begun">The log index at which the copy's shipping checkpoint began. If that checkpoint is abandoned
/// too, more ranges may differ.</param>
/// <param name="differing">The ranges that differ, in ascending order.</param>
internal sealed class RangeCopy(long begun, IEnumerable<HashRange> differing)
{
    private readonly Queue<HashRange> _left = new(differing);

    public long Begun => begun;

    /// <summary>The last hash of the range that is being copied; null if no ranges remain.</summary>
    public ulong? HighHash => _left.TryPeek(out HashRange range) ? range.High : null;

    /// <summary>
    /// Takes the checkpoint that the destination has reached, and advances it past the ranges that need no copying.
    /// </summary>
    public ShippingPlace Pass(ShippingPlace place)
    {
        while (_left.TryPeek(out HashRange done) && done.High != ulong.MaxValue
            && IsBehind(place.CopiedTo, done.High + 1))
        {
            _left.Dequeue();
        }

        ShippingPlace passed = place.Clone();
        if (!_left.TryPeek(out HashRange next))
        {
            passed.Copied = true;
            passed.CopiedTo = ByteString.Empty;
        }
        else if (!IsBehind(place.CopiedTo, next.Low))
        {
            passed.CopiedTo = ByteString.CopyFrom(EdgeOf(next.Low));
        }

        return passed;
    }

    private static bool IsBehind(ByteString key, ulong hash) => key.Span.SequenceCompareTo(EdgeOf(hash)) >= 0;

    /// <summary>The prefix, after the table id, of all keys with this hash.</summary>
    private static byte[] EdgeOf(ulong hash)
    {
        byte[] edge = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(edge, hash);
        return edge;
    }
}
