using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Telemetry;

/// <summary>Log events about copies and older states of a data directory.</summary>
internal static partial class RunEvents
{
    [LoggerMessage(EventName = "NodeDoubted", Level = LogLevel.Error, Message = "{Kind}: {Reason}")]
    public static partial void NodeDoubted(this ILogger log, string kind, string reason);

    [LoggerMessage(EventName = "OlderNodeRejected", Level = LogLevel.Warning,
        Message = "Node {Node} cannot return, because its version is older than {Oldest}. Start it with this version")]
    public static partial void OlderNodeRejected(this ILogger log, ulong node, string oldest);

    [LoggerMessage(EventName = "NodeConfirmed", Level = LogLevel.Warning,
        Message = "An operator has confirmed this node. {Outcome}")]
    public static partial void NodeConfirmed(this ILogger log, string outcome);

    [LoggerMessage(EventName = "NodeRebuilds", Level = LogLevel.Warning,
        Message = "The other nodes have a quorum without node {Node}, so it joins them again with a new id. Its "
            + "present data is {Outcome}")]
    public static partial void NodeRebuilds(this ILogger log, ulong node, string outcome);

    [LoggerMessage(EventName = "RebuildWaits", Level = LogLevel.Error,
        Message = "This node cannot begin its rebuild. Check the free space and permissions of its disk: {Reason}")]
    public static partial void RebuildWaits(this ILogger log, string reason);

    [LoggerMessage(EventName = "HistoryDamaged", Level = LogLevel.Warning,
        Message = "The file {File} is damaged and is ignored, so other nodes and regions treat this node as rolled "
            + "back. Check its disk")]
    public static partial void RunRecordDamaged(this ILogger log, string file);
}
