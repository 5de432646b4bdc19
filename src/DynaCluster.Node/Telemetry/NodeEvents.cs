using DynaCluster.Consensus;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Telemetry;

/// <summary>A node's log events. They occur on leadership changes and faults, never per request.</summary>
internal static partial class NodeEvents
{
    [LoggerMessage(EventName = "EpochBegan", Level = LogLevel.Information,
        Message = "This node became the leader of group {Group} in term {Term}, epoch {Epoch}")]
    public static partial void EpochBegan(this ILogger log, uint group, long term, long epoch);

    [LoggerMessage(EventName = "EpochPoisoned", Level = LogLevel.Warning,
        Message = "Group {Group} abandoned epoch {Epoch} because a log entry could not be appended or was skipped. The "
            + "leader starts a new epoch, so no action is needed unless this repeats")]
    public static partial void EpochPoisoned(this ILogger log, uint group, long epoch);

    [LoggerMessage(EventName = "LeadershipEnded", Level = LogLevel.Information,
        Message = "This node is no longer the leader of group {Group} in term {Term}")]
    public static partial void LeadershipEnded(this ILogger log, uint group, long term);

    [LoggerMessage(EventName = "EvaluationFailed", Level = LogLevel.Error,
        Message = "Group {Group} could not evaluate a write and returned an internal error. Report this as a bug with "
            + "this exception")]
    public static partial void EvaluationFailed(this ILogger log, Exception fault, uint group);

    [LoggerMessage(EventName = "SequencerFailed", Level = LogLevel.Critical,
        Message = "The sequencer of group {Group} failed, so the node stops. Restart the node, and report this as a "
            + "bug with this exception")]
    public static partial void SequencerFailed(this ILogger log, Exception fault, uint group);

    [LoggerMessage(EventName = "StoppedInFlight", Level = LogLevel.Warning,
        Message = "Group {Group} stopped while log entries were in flight. Their writes are reported with an unknown "
            + "outcome, so clients must check whether they took effect")]
    public static partial void StoppedInFlight(this ILogger log, uint group);

    [LoggerMessage(EventName = "RequestFaulted", Level = LogLevel.Error,
        Message = "A {Kind} request from another node failed with an internal error, and its outcome was reported as "
            + "unknown. If this repeats, report it as a bug with this exception")]
    public static partial void RequestFaulted(this ILogger log, string kind, Exception fault);

    [LoggerMessage(EventName = "TableChangeFailed", Level = LogLevel.Warning,
        Message = "Table {Table} is still {Status} because a group has not applied the change: {Reason}. The change is "
            + "retried. If this persists, check with `dyna status` that every group has a leader")]
    public static partial void TableChangeDelayed(this ILogger log, string table, string status, string reason);

    [LoggerMessage(EventName = "StateReplaced", Level = LogLevel.Information,
        Message = "Replica {Replica} of group {Group} installed a snapshot from replica {Source} at index {Index}: "
            + "{Bytes} bytes in {Seconds:F1} s")]
    public static partial void StateReplaced(
        this ILogger log, uint group, ulong replica, ulong source, long index, long bytes, double seconds);

    [LoggerMessage(EventName = "StoreRebuilt", Level = LogLevel.Information,
        Message = "The store of group {Group} was rebuilt with new data keys in {Seconds:F1} s")]
    public static partial void StoreRebuilt(this ILogger log, uint group, double seconds);

    [LoggerMessage(EventName = "RebuildPostponed", Level = LogLevel.Warning,
        Message = "The store of group {Group} has not got new data keys, and the node will try again. {Reason}")]
    public static partial void RebuildPostponed(this ILogger log, uint group, string reason);

    [LoggerMessage(EventName = "ConversionDelayed", Level = LogLevel.Warning,
        Message = "Encryption is not complete, and the node will try again. {Reason}")]
    public static partial void ConversionDelayed(this ILogger log, string reason);

    [LoggerMessage(EventName = "NodeConverted", Level = LogLevel.Information,
        Message = "All files of this node are encrypted with data keys of generation {Generation}")]
    public static partial void NodeConverted(this ILogger log, uint generation);

    [LoggerMessage(EventName = "FetchFailed",
        Message = "Replica {Replica} of group {Group} could not fetch a snapshot or log entries from replica {Source} "
            + "and retries in {Pause}: {Reason}. If this persists, check the source node, the network and the free "
            + "disk space")]
    public static partial void FetchFailed(
        this ILogger log, LogLevel level, uint group, ulong replica, ulong source, TimeSpan pause, string reason);

    [LoggerMessage(EventName = "VotersChanged", Level = LogLevel.Information,
        Message = "Group {Group} completed the membership change {Action} for replica {Replica}")]
    public static partial void VotersChanged(
        this ILogger log, uint group, MembershipAction action, ulong replica);

    [LoggerMessage(EventName = "ReplicaPlaced", Level = LogLevel.Information,
        Message = "Replica {Replica} of group {Group} was assigned to this node")]
    public static partial void ReplicaPlaced(this ILogger log, uint group, ulong replica);

    [LoggerMessage(EventName = "ReplicaRetired", Level = LogLevel.Information,
        Message = "Replica {Replica} of group {Group} is no longer assigned to this node, so its data is deleted")]
    public static partial void ReplicaRetired(this ILogger log, uint group, ulong replica);

    [LoggerMessage(EventName = "TornWriteDiscarded", Level = LogLevel.Warning,
        Message = "Discarded an incomplete write at offset {Offset} of {File}. A crash has interrupted it before it "
            + "was acknowledged. If the machine has not crashed, check the disk")]
    public static partial void TornWriteDiscarded(this ILogger log, string file, int offset);

    [LoggerMessage(EventName = "DiskHasLittleRoom", Level = LogLevel.Warning,
        Message = "The disk of {Folder} has only {Free} free. Below the reserve of {Reserve}, writes that free no "
            + "space are rejected unless other nodes have enough. Free some disk space, or change the reserve "
            + "with --disk-reserve SIZE")]
    public static partial void DiskHasLittleRoom(this ILogger log, string folder, string free, string reserve);

    [LoggerMessage(EventName = "DiskIsFull", Level = LogLevel.Warning,
        Message = "The disk of {Folder} has {Free} free, less than its reserve of {Reserve}. Writes that free no "
            + "space are rejected unless other nodes have enough. Free some disk space, or set a smaller reserve with "
            + "--disk-reserve SIZE")]
    public static partial void DiskIsFull(this ILogger log, string folder, string free, string reserve);

    [LoggerMessage(EventName = "CatalogUnreachable",
        Message = "Cannot reach any node that stores the catalog: {Reason}. This node keeps using its last copy. If "
            + "this persists, check that those nodes are running and reachable")]
    public static partial void CatalogUnreachable(this ILogger log, LogLevel level, string reason);

    [LoggerMessage(EventName = "NodeJoined", Level = LogLevel.Information,
        Message = "This is node {Node} of cluster {Cluster}")]
    public static partial void NodeJoined(this ILogger log, ulong node, Guid cluster);

    [LoggerMessage(EventName = "JoinWaits",
        Message = "Waiting to join a cluster: {Reason}. If this persists, check that the nodes in --join are running "
            + "and reachable")]
    public static partial void JoinWaits(this ILogger log, LogLevel level, string reason);

    [LoggerMessage(EventName = "GroupPlaced", Level = LogLevel.Information,
        Message = "Group {Group} was assigned to the nodes {Nodes}")]
    public static partial void GroupPlaced(this ILogger log, uint group, IEnumerable<ulong> nodes);

    [LoggerMessage(EventName = "LeaderMoved", Level = LogLevel.Information,
        Message = "Requested a leadership transfer of group {Group} from node {From} to node {To}. Result: {Outcome}")]
    public static partial void LeaderMoved(this ILogger log, uint group, ulong from, ulong to, string outcome);

    [LoggerMessage(EventName = "HandedOver", Level = LogLevel.Information,
        Message = "Before stopping, this node transferred the leadership of {Taken} groups. {Left} groups must elect a "
            + "new leader")]
    public static partial void HandedOver(this ILogger log, int taken, int left);

    [LoggerMessage(EventName = "ClockOff", Level = LogLevel.Error,
        Message = "This node's clock is off by {Ahead:F3} s from the cluster's, and the limit is {Max} s. The node "
            + "transfers its leaderships and accepts none until its clock is correct. Check time synchronization (NTP) "
            + "on this machine")]
    public static partial void ClockOff(this ILogger log, double ahead, double max);

    [LoggerMessage(EventName = "ClockRight", Level = LogLevel.Information,
        Message = "This node's clock is within the limit again, so it no longer prevents the node from leading")]
    public static partial void ClockRight(this ILogger log);

    [LoggerMessage(EventName = "DiskGivesWay", Level = LogLevel.Error,
        Message = "This node's disk is nearly full while other nodes have space. The node transfers its leaderships "
            + "and accepts none until it has space again. Free some disk space or enlarge the disk")]
    public static partial void DiskGivesWay(this ILogger log);

    [LoggerMessage(EventName = "ReplicasPaused", Level = LogLevel.Error,
        Message = "Node {Node} has used half of its disk reserve, and gets no more writes while the other replicas can "
            + "commit them. New writes have only two copies. Free some space on its disk, or replace the node")]
    public static partial void ReplicasPaused(this ILogger log, ulong node);

    [LoggerMessage(EventName = "DiskMayLead", Level = LogLevel.Information,
        Message = "This node's free disk space no longer prevents it from leading")]
    public static partial void DiskMayLead(this ILogger log);

    [LoggerMessage(EventName = "RegionDetached", Level = LogLevel.Warning,
        Message = "Group {Group} is discarding the replication backlog of table {Table} for region {Region}, because "
            + "it exceeds --region-backlog. Restore that region or the connection to it. The two regions are then "
            + "compared and resynchronized")]
    public static partial void RegionDetached(this ILogger log, uint group, string table, string region);

    [LoggerMessage(EventName = "StampsAhead", Level = LogLevel.Warning,
        Message = "Group {Group} received item versions with future timestamps from another region. These versions win "
            + "over later writes. Check time synchronization (NTP) in this region and in the others")]
    public static partial void StampsAhead(this ILogger log, uint group);

    [LoggerMessage(EventName = "TransactionReleased", Level = LogLevel.Warning,
        Message = "{Operator} released the locks of transaction {Id} in group {Group} without knowing its outcome, "
            + "because the coordinator group {Deciding} is unreachable. The transaction may be partly applied, so "
            + "check its items")]
    public static partial void TransactionReleased(
        this ILogger log, string id, uint group, uint deciding, string @operator);

    [LoggerMessage(EventName = "NodeRefused", Level = LogLevel.Critical,
        Message = "The cluster rejected this node, so the node stops. Correct the cause before you restart it: "
            + "{Reason}")]
    public static partial void NodeRefused(this ILogger log, string reason);

    [LoggerMessage(EventName = "JournalGivenUp", Level = LogLevel.Error,
        Message = "Group {Group} discarded changes that are not in the archive, as an operator has asked. Running "
            + "backups fail, and the times until the next base copies cannot be restored. Repair the archive")]
    public static partial void JournalGivenUp(this ILogger logger, uint group);

    [LoggerMessage(EventName = "StreamTrimmedEarly", Level = LogLevel.Warning,
        Message = "An operator has discarded stream records of table {Table} in group {Group}. Reload the consumers "
            + "that had not read them")]
    public static partial void StreamTrimmedEarly(this ILogger logger, string table, uint group);

    [LoggerMessage(EventName = "KinesisUnavailable", Level = LogLevel.Warning,
        Message = "Group {Group} cannot send the changes of table {Table} to Kinesis, and keeps retrying. Check the "
            + "endpoint, the stream and the credentials: {Reason}")]
    public static partial void KinesisUnavailable(this ILogger logger, uint group, string table, string reason);

    [LoggerMessage(EventName = "KinesisChangesLost", Level = LogLevel.Error,
        Message = "Group {Group} does not send some changes of table {Table} to Kinesis, because {Reason}. Correct "
            + "the cause, and reload the stream's consumers from the table")]
    public static partial void KinesisChangesLost(this ILogger logger, uint group, string table, string reason);

    [LoggerMessage(EventName = "GroupSplit", Level = LogLevel.Information,
        Message = "Group {Group} has split: the new group {Child} owns the hashes from {Hash:x16} on")]
    public static partial void GroupSplit(this ILogger logger, uint group, uint child, ulong hash);

    [LoggerMessage(EventName = "SplitStalled", Level = LogLevel.Error,
        Message = "This node's replica of group {Group} cannot create the other half of a split, and keeps retrying. "
            + "Free some disk space, or raise the limit of open files: {Reason}")]
    public static partial void SplitStalled(this ILogger logger, uint group, string reason);

    [LoggerMessage(EventName = "HotKey", Level = LogLevel.Warning,
        Message = "Group {Group} is hot, but a split would not help, because the partition key with the hash "
            + "{Hash:x16} has most of its load. Run dyna hot-keys to see the key, and spread its requests")]
    public static partial void HotKey(this ILogger logger, uint group, ulong hash);

    [LoggerMessage(EventName = "NodeAway", Level = LogLevel.Warning,
        Message = "Node {Node} has been unreachable for longer than --replace-after, so other nodes take over its "
            + "replicas. Start it again, or remove it with dyna node remove")]
    public static partial void NodeAway(this ILogger logger, ulong node);

    [LoggerMessage(EventName = "ReplicaKept", Level = LogLevel.Warning,
        Message = "Table {Table} is no longer replicated, and is kept as an independent table, because {Reason}. It "
            + "may have writes that no other region has. Copy those that you need before you delete it")]
    public static partial void ReplicaKept(this ILogger logger, string table, string reason);

    [LoggerMessage(EventName = "DisassociationFailed", Level = LogLevel.Warning,
        Message = "Table {Table} was not disassociated and is still replicated, because the region {Region} has not "
            + "received its writes. Repeat the request when `dyna region status` shows no pending changes for it")]
    public static partial void DisassociationFailed(this ILogger logger, string table, string region);

    [LoggerMessage(EventName = "SettingDiscarded", Level = LogLevel.Warning,
        Message = "A change of the setting {Setting} of the global table {Table} was discarded, because {Reason}. "
            + "Check the table's settings, and repeat the change if you still need it")]
    public static partial void SettingDiscarded(this ILogger logger, string table, string setting, string reason);

    [LoggerMessage(EventName = "HandoverCancelled", Level = LogLevel.Warning,
        Message = "Table {Table} keeps its consistency mode, because {Reason}. Remove the cause, and repeat the "
            + "UpdateTable request")]
    public static partial void HandoverCancelled(this ILogger logger, string table, string reason);

    [LoggerMessage(EventName = "MirrorKept", Level = LogLevel.Warning,
        Message = "Table {Table} is no longer a replica of its strongly consistent table, and is kept read-only, "
            + "because {Reason}. Delete it, or open it for writes with `dyna table promote`")]
    public static partial void MirrorKept(this ILogger logger, string table, string reason);
}
