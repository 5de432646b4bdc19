using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Node.Hosting;

/// <summary>Opens each replica as a store in its directory and a <see cref="RaftGroup"/>.</summary>
/// <param name="checks">The limits on the rate at which background checks read.</param>
public sealed class DiskReplicaStorage(ReplicaFolders folders, RaftNode raft, IReadOnlyList<TransferThrottle> checks)
    : IReplicaStorage
{
    /// <summary>An opening mostly waits for syncs, so even a small machine runs several.</summary>
    private static readonly ParallelOptions s_opening =
        new() { MaxDegreeOfParallelism = Math.Max(4, Environment.ProcessorCount) };

    /// <summary>The caller of <see cref="OpenAhead"/> disposes of them.</summary>
    private OpenedStates? _ahead;

    public IStorageEngine OpenEngine(ReplicaIdentity replica, bool isDamaged)
        => _ahead?.Take(replica) ?? folders.OpenState(replica, compacts: !isDamaged);

    public IDisposable OpenAhead(IReadOnlyList<(ReplicaIdentity Replica, bool IsDamaged)> replicas)
    {
        OpenedStates ahead = new();
        Parallel.ForEach(
            replicas, s_opening,
            one => ahead.Add(one.Replica, () => folders.OpenState(one.Replica, compacts: !one.IsDamaged)));
        return _ahead = ahead;
    }

    public IReplicatedLog OpenLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state)
        => new RaftGroup(raft, replica, founding ?? new Membership(), state, folders.Current(replica.Group));

    public Task<bool> CreateChildAsync(ChildReplica child) => folders.CreateChildAsync(child);

    public async Task PaceCheckAsync(int bytes, CancellationToken token)
    {
        foreach (TransferThrottle limit in checks)
        {
            await limit.WaitAsync(bytes, token);
        }
    }
}
