using DynaCluster.Consensus.Links;

namespace DynaCluster.Consensus.Frames;

/// <summary>
/// A yes or no response with the responder's term and applied index. Layout: format u8, yes u8, term i64, index i64,
/// and optionally stamp i64.
/// </summary>
internal readonly record struct TermAnswer(bool IsYes, long Term, long Applied) : IFrameBody
{
    private const int EncodedBytes = 2 + (2 * sizeof(long));

    /// <summary>In the response to a heartbeat, the follower's monotonic time; 0 if there is none.</summary>
    public long Stamp { get; init; }

    public int Bytes => EncodedBytes + (Stamp == 0 ? 0 : sizeof(long));

    public static TermAnswer? Decode(ReadOnlySpan<byte> body)
    {
        if (!FrameFormat.IsCurrent(body, EncodedBytes))
        {
            return null;
        }

        var fields = new FieldReader(body[1..]);
        return new TermAnswer(fields.Byte() != 0, fields.Int64(), fields.Int64())
        {
            Stamp = fields.Left >= sizeof(long) ? fields.Int64() : 0,
        };
    }

    public void Write(Span<byte> body)
    {
        var fields = new FieldWriter(body);
        fields.Byte(FrameFormat.Current);
        fields.Byte(IsYes ? (byte)1 : (byte)0);
        fields.Int64(Term);
        fields.Int64(Applied);
        if (Stamp != 0)
        {
            fields.Int64(Stamp);
        }
    }
}
