namespace DynaCluster.Consensus.Links;

/// <summary>
/// A frame's payload, serialized once, directly into the send buffer. Struct implementations cause no allocation.
/// </summary>
public interface IFrameBody
{
    /// <summary>The exact number of bytes that <see cref="Write"/> writes.</summary>
    int Bytes { get; }

    /// <summary>Whether the caller continues on the link's receive loop, which it then must not block.</summary>
    bool ContinuesInline => false;

    /// <param name="body">A span of exactly <see cref="Bytes"/> bytes with undefined content. The method may be called
    /// under a lock, so it must only copy.</param>
    void Write(Span<byte> body);
}
