using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;

namespace DynaCluster.Node.Hosting;

/// <summary>Supplies local replicas with snapshots and log entries from the nodes of other replicas, and deletes the
/// replicas that are retired.</summary>
public abstract class ReplicaSupply(ILogStore store)
{
    /// <summary>Whether the node's log has exactly this replica.</summary>
    public bool Knows(ReplicaIdentity replica) => Find(replica.Group) == replica;

    /// <summary>The replica of a group that the node's log has; null if it has none.</summary>
    public ReplicaIdentity? Find(uint group) => GroupLog.FindIdentity(store, group);

    /// <summary>Whether the node has retired this replica permanently.</summary>
    public bool IsRetired(ReplicaIdentity replica) => GroupLog.IsRetired(store, replica);

    /// <inheritdoc cref="LogCatchUp.FindFoundingAsync"/>
    public abstract Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ReplicaIdentity replica, ulong from, CancellationToken token);

    /// <inheritdoc cref="LogCatchUp.StepAsync"/>
    public abstract Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
        IReplicatedLog learner, ulong from, CancellationToken token);

    /// <summary>Fetches a snapshot from another replica.</summary>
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
