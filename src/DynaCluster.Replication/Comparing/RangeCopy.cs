using DynaCluster.Model.Keys;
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
    private readonly Queue<HashRange> _remaining = new(differing);

    public long Begun => begun;

    /// <summary>The last hash of the range that is being copied; null if no ranges remain.</summary>
    public ulong? HighHash => _remaining.TryPeek(out HashRange range) ? range.High : null;

    /// <summary>
    /// Takes the checkpoint that the destination has reached, and advances it past the ranges that need no copying.
    /// </summary>
    public ShippingPlace Pass(ShippingPlace place)
    {
        while (_remaining.TryPeek(out HashRange done) && done.High != ulong.MaxValue
            && IsAtOrAfter(place.CopiedTo, done.High + 1))
        {
            _remaining.Dequeue();
        }

        ShippingPlace advanced = place.Clone();
        if (!_remaining.TryPeek(out HashRange next))
        {
            advanced.Copied = true;
            advanced.CopiedTo = ByteString.Empty;
        }
        else if (!IsAtOrAfter(place.CopiedTo, next.Low))
        {
            advanced.CopiedTo = ByteString.CopyFrom(KeyCodec.HashPrefix(next.Low));
        }

        return advanced;
    }

    private static bool IsAtOrAfter(ByteString key, ulong hash)
        => key.Span.SequenceCompareTo(KeyCodec.HashPrefix(hash)) >= 0;
}
