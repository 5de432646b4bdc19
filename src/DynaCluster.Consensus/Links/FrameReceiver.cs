namespace DynaCluster.Consensus.Links;

/// <summary>Handles the incoming frames for one group's replica.</summary>
public abstract class FrameReceiver
{
    /// <summary>
    /// Handles a frame addressed to this replica and responds with <see cref="InboundFrame.Reply"/>. One task per group
    /// calls this method, in the order in which each sender sent its frames. The next frame is dispatched when the
    /// method returns, not when its task completes. A frame that gets no response times out at its sender.
    /// </summary>
    /// <param name="frame">The frame and its body are valid until the returned task completes.</param>
    public abstract ValueTask HandleAsync(InboundFrame frame);

    /// <summary>
    /// Responds to a read barrier: returns true if this replica's term is not higher than <paramref name="term"/>. The
    /// term to compare is the one below which this replica denies all votes from now on. The method must not block,
    /// because all groups on the connection wait for it.
    /// </summary>
    public abstract bool Confirms(ulong sender, long term);
}
