using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Engine;

/// <summary>The log events of a Raft group.</summary>
internal static partial class EngineEvents
{
    [LoggerMessage(EventName = "LogReplicationFailed", Level = LogLevel.Error,
        Message = "Group {Group} stopped replicating its log in term {Term} because of an internal error. It will "
            + "elect a leader again. If this repeats, report it as a bug with this exception")]
    public static partial void LogReplicationFailed(this ILogger log, Exception fault, uint group, long term);

    [LoggerMessage(EventName = "FollowerLostEntries", Level = LogLevel.Warning,
        Message = "Replica {Replica} of group {Group} has lost log entries that it had acknowledged. The leader sends "
            + "them again, and the cluster renews the replica. Check the disk of its node, which dyna status names")]
    public static partial void FollowerLostEntries(this ILogger log, uint group, ulong replica);

    [LoggerMessage(EventName = "OversizedEntryDiscarded", Level = LogLevel.Warning,
        Message = "Group {Group} discarded its log from index {Index} on, where an older version appended an entry "
            + "that is too large to replicate. None of these entries was committed, so no action is needed")]
    public static partial void OversizedEntryDiscarded(this ILogger log, uint group, long index);
}
