using DynaCluster.Consensus;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Node.Hosting;

/// <summary>Opens the states and logs of a node's replicas. The node disposes of them.</summary>
public interface IReplicaStorage
{
    /// <param name="isDamaged">Opens the state without compactions, which would fail and stop its writes.</param>
    IStorageEngine OpenEngine(ReplicaIdentity replica, bool isDamaged);

    /// <summary>Opens several states in parallel, for the calls of <see cref="OpenEngine"/> that follow. Those calls
    /// also throw the failures.</summary>
    /// <returns>Closes the states that were not taken. Null if this storage opens nothing ahead.</returns>
    IDisposable? OpenAhead(IReadOnlyList<(ReplicaIdentity Replica, bool IsDamaged)> replicas) => null;

    /// <summary>Creates a replica's log, not yet started, for the state that it is applied to.</summary>
    /// <param name="founding">The initial voters of a new log; null if the log already exists.</param>
    IReplicatedLog OpenLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state);

    /// <summary>Stores the state and the log of a replica that splits off.</summary>
    /// <returns>False if the node has or had the replica already.</returns>
    Task<bool> CreateChildAsync(ChildReplica child);

    /// <summary>Completes when a background check may read this many more bytes.</summary>
    Task PaceCheckAsync(int bytes, CancellationToken token);
}
