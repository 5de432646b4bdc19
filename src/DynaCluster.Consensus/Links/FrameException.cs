namespace DynaCluster.Consensus.Links;

/// <summary>
/// The received bytes are not a frame that this node can read, so the rest of the stream is unreadable too.
/// </summary>
internal sealed class FrameException(string message, bool isNewer) : Exception(message)
{
    /// <summary>True if a peer with a newer version sent the frame, which is therefore not damaged.</summary>
    public bool IsNewer { get; } = isNewer;

    public static FrameException Newer(byte format)
        => new($"a frame of format {format} was received, but this version reads format {FrameHeader.Format}", true);

    public static FrameException Damaged(string how) => new($"a damaged frame was received: {how}", false);
}
