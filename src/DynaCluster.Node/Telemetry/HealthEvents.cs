using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Telemetry;

/// <summary>Log events about a node's faults: damaged stores, slow disks, failed links and clocks that jump.</summary>
internal static partial class HealthEvents
{
    [LoggerMessage(EventName = "StoreOutOfSpace", Level = LogLevel.Error,
        Message = "The store of group {Group} found the disk full. The node releases its ballast and reopens the "
            + "store, and nothing is lost. Free some disk space or enlarge the disk: {Reason}")]
    public static partial void StoreOutOfSpace(this ILogger log, uint group, string reason);

    [LoggerMessage(EventName = "ReplicaDamaged", Level = LogLevel.Error,
        Message = "Replica {Replica} of group {Group} is damaged. The node repairs it if another replica is intact. "
            + "Run dyna status, and check this node's disk: {Reason}")]
    public static partial void ReplicaDamaged(this ILogger log, uint group, ulong replica, string reason);

    [LoggerMessage(EventName = "ReplicaRepaired", Level = LogLevel.Information,
        Message = "Replica {Replica} of group {Group} was repaired with a copy of replica {Source}")]
    public static partial void ReplicaRepaired(this ILogger log, uint group, ulong replica, ulong source);

    [LoggerMessage(EventName = "ReplicaRenewed", Level = LogLevel.Information,
        Message = "Replica {Replica} of group {Group} has lost log entries, so a new one on the same node replaces it")]
    public static partial void ReplicaRenewed(this ILogger log, uint group, ulong replica);

    [LoggerMessage(EventName = "CheckFailed", Level = LogLevel.Warning,
        Message = "A background check of group {Group} could not be completed, and is repeated later. Check the disk's "
            + "free space and permissions, and run dyna verify: {Reason}")]
    public static partial void CheckFailed(this ILogger log, uint group, string reason);

    [LoggerMessage(EventName = "DiskSlow", Level = LogLevel.Error,
        Message = "This node's disk hangs or is much slower than its peers' disks: a sync takes {Seconds:F1} s. The "
            + "node gives up its leaderships. Check the disk, or replace the node")]
    public static partial void DiskSlow(this ILogger log, double seconds);

    [LoggerMessage(EventName = "AllDisksSlow", Level = LogLevel.Warning,
        Message = "A sync of this node's disk takes {Seconds:F1} s, and no other node's disk is much faster. Writes "
            + "and elections are slow. Check whether the volumes have reached their limits of IOPS or throughput")]
    public static partial void AllDisksSlow(this ILogger log, double seconds);

    [LoggerMessage(EventName = "DiskRecovered", Level = LogLevel.Information,
        Message = "This node's disk is no longer slower than its peers' disks, so the node may lead again")]
    public static partial void DiskRecovered(this ILogger log);

    [LoggerMessage(EventName = "LinkFailed", Level = LogLevel.Warning,
        Message = "This node cannot reach node {Node}, but node {Relay} can, and relays its requests. Check the "
            + "network and the firewalls between this node and node {Node}")]
    public static partial void LinkFailed(this ILogger log, ulong node, ulong relay);

    [LoggerMessage(EventName = "DeletionsPostponed", Level = LogLevel.Warning,
        Message = "This node postpones deletions by time, because its clock has jumped or no quorum of the nodes' "
            + "clocks agrees with it. Check time synchronization (NTP) on all nodes, and start those that are down")]
    public static partial void DeletionsPostponed(this ILogger log);

    [LoggerMessage(EventName = "DeletionsResumed", Level = LogLevel.Information,
        Message = "This node trusts its clock again, and resumes deletions by time")]
    public static partial void DeletionsResumed(this ILogger log);
}
