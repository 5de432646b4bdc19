using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Hosting;

/// <summary>Supplies local replicas with snapshots and log entries from the nodes of other replicas, and deletes the
/// replicas that are retired.</summary>
public abstract class ReplicaSupply(NodeLog log)
{
    /// <summary>Whether the node's log has exactly this replica.</summary>
    public bool Knows(ReplicaIdentity replica) => Find(replica.Group) == replica;

    /// <summary>The replica of a group that the node's log has; null if it has none.</summary>
    public ReplicaIdentity? Find(uint group) => GroupLog.FindIdentity(log.Store, group);

    /// <summary>Whether the node has retired this replica permanently.</summary>
    public bool IsRetired(ReplicaIdentity replica) => GroupLog.IsRetired(log.Store, replica);

    /// <summary>Whether the log of a replica that is not open names another voter.</summary>
    public bool HasOtherVoters(ReplicaIdentity replica)
        => Knows(replica) && GroupLog.FindMembers(log.Store, replica.Group)?.IsAlone(replica.Replica) == false;

    /// <inheritdoc cref="GroupLog.ContinuesFromAsync"/>
    public ValueTask<bool> ContinuesFromAsync(uint group, LogPosition position)
        => GroupLog.ContinuesFromAsync(log, group, position);

    /// <inheritdoc cref="ReplicaChecksFile.Load"/>
    public abstract ReplicaChecks LoadChecks(uint group);

    /// <inheritdoc cref="ReplicaChecksFile.TrySave"/>
    public abstract bool TrySaveChecks(uint group, ReplicaChecks checks);

    /// <inheritdoc cref="SetAsideStores.Keep"/>
    public abstract void SetAside(ReplicaIdentity replica);

    /// <inheritdoc cref="LogCatchUp.FindFoundingAsync"/>
    public abstract Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ReplicaIdentity replica, ulong from, CancellationToken token);

    /// <inheritdoc cref="LogCatchUp.StepAsync"/>
    public abstract Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
        IReplicatedLog learner, ulong from, CancellationToken token);

    /// <summary>Fetches a snapshot from another replica, and verifies its checksums.</summary>
    /// <exception cref="SnapshotException">The fetch failed, and may be retried.</exception>
    public abstract Task<FetchedState> FetchAsync(
        ReplicaIdentity replica, ulong from, IProgress<SnapshotProgress> progress, CancellationToken token);

    /// <inheritdoc cref="ReplicaFolders.InstallAsync"/>
    public abstract Task InstallAsync(ReplicaIdentity replica, FetchedState state);

    /// <inheritdoc cref="ReplicaFolders.Discard"/>
    public abstract void Discard(FetchedState state);

    /// <inheritdoc cref="ReplicaFolders.RetireAsync"/>
    public abstract Task RetireAsync(ReplicaIdentity replica);
}
