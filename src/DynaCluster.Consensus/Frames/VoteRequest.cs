using DynaCluster.Consensus.Links;

namespace DynaCluster.Consensus.Frames;

/// <summary>A vote or pre-vote request. Layout: format u8, IsRequested u8, term i64, index i64, term i64.</summary>
/// <param name="Term">The term that the candidate wants to lead.</param>
/// <param name="Last">The candidate's last entry.</param>
/// <param name="IsRequested">The leader requested this election, so a live leader is no reason to deny the vote.
/// </param>
internal readonly record struct VoteRequest(long Term, LogPosition Last, bool IsRequested) : IFrameBody
{
    private const int EncodedBytes = 2 + sizeof(long) + FrameFormat.PositionBytes;

    public int Bytes => EncodedBytes;

    public static VoteRequest? Decode(ReadOnlySpan<byte> body)
    {
        if (!FrameFormat.IsCurrent(body, EncodedBytes))
        {
            return null;
        }

        var fields = new FieldReader(body[1..]);
        bool isRequested = fields.Byte() != 0;
        return new VoteRequest(fields.Int64(), fields.Position(), isRequested);
    }

    public void Write(Span<byte> body)
    {
        var fields = new FieldWriter(body);
        fields.Byte(FrameFormat.Current);
        fields.Byte(IsRequested ? (byte)1 : (byte)0);
        fields.Int64(Term);
        fields.Position(Last);
    }
}
