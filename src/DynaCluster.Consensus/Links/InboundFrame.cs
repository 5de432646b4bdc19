namespace DynaCluster.Consensus.Links;

/// <summary>A received request frame, as seen by the side that responds to it.</summary>
public readonly struct InboundFrame
{
    private readonly FrameBatch _batch;
    private readonly ulong _correlation;
    private readonly InboundLink _link;

    internal InboundFrame(InboundLink link, in FrameHeader header, FrameBatch batch, ReadOnlyMemory<byte> body)
    {
        _link = link;
        _batch = batch;
        _correlation = header.Correlation;
        Kind = header.Kind;
        Route = header.Route;
        Body = body;
    }

    public FrameKind Kind { get; }

    public FrameRoute Route { get; }

    /// <summary>A slice of the receive buffer. Copy any data that must outlive the handler.</summary>
    public ReadOnlyMemory<byte> Body { get; }

    /// <inheritdoc cref="InboundLink.Ended"/>
    internal Task Disconnected => _link.Ended;

    /// <summary>
    /// Sends the response; call it at most once. It never blocks. If the connection is closed or its queue is full, the
    /// response is dropped.
    /// </summary>
    public void Reply<TBody>(TBody body)
        where TBody : IFrameBody
        => _link.Reply(Route.Back, FrameKind.Reply, _correlation, body);

    internal void Refuse(RefusalReason reason)
        => _link.Reply(Route.Back, FrameKind.Refusal, _correlation, new RefusalBody(reason));

    internal void Release() => _batch.Release();
}
