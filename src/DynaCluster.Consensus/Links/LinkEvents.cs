using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>Log events of the peer links: state changes and faults.</summary>
internal static partial class LinkEvents
{
    [LoggerMessage(EventName = "PeerConnected", Level = LogLevel.Information,
        Message = "Connected to node {Node} at {Address}")]
    public static partial void PeerConnected(this ILogger log, ulong node, NodeAddress address);

    [LoggerMessage(EventName = "PeerLost", Level = LogLevel.Information,
        Message = "The connection to {Address} ended: {Reason}")]
    public static partial void PeerLost(this ILogger log, NodeAddress address, string reason);

    [LoggerMessage(EventName = "PeerUnreachable",
        Message = "Cannot reach the node at {Address}: {Reason}. The connection is retried. If this persists, check "
            + "that the node is running and that its node port is reachable")]
    public static partial void PeerUnreachable(
        this ILogger log, LogLevel level, NodeAddress address, string reason);

    [LoggerMessage(EventName = "PeerDropped", Level = LogLevel.Debug,
        Message = "Could not accept a connection to the node port: {Reason}")]
    public static partial void PeerDropped(this ILogger log, string reason);

    [LoggerMessage(EventName = "PeerStreamRefused", Level = LogLevel.Error,
        Message = "Closed the stream from node {Node} because of an unreadable frame: {Reason}. If the frame has a "
            + "newer format, upgrade this node. If it is damaged, check the network and the memory of both machines")]
    public static partial void PeerStreamRefused(this ILogger log, ulong node, string reason);

    [LoggerMessage(EventName = "PeerStreamReplaced", Level = LogLevel.Information,
        Message = "Node {Node} opened a new stream, so its previous stream was closed")]
    public static partial void PeerStreamReplaced(this ILogger log, ulong node);

    [LoggerMessage(EventName = "FrameFailed", Level = LogLevel.Error,
        Message = "Group {Group} could not handle a frame of kind {Kind}, and the sender was notified. If this "
            + "repeats, report it as a bug with this exception")]
    public static partial void FrameFailed(this ILogger log, Exception fault, uint group, FrameKind kind);

    [LoggerMessage(EventName = "FrameLate", Level = LogLevel.Information,
        Message = "Group {Group} was changing its state when a frame of kind {Kind} arrived, and the sender was "
            + "notified")]
    public static partial void FrameLate(this ILogger log, uint group, FrameKind kind);
}
