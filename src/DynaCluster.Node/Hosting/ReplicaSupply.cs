using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Protocol.Channels;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Supplies local replicas with snapshots and log entries, using the nodes of other replicas and the local directories.
/// The replicas' logs must be <see cref="RaftGroup"/>s.
/// </summary>
public sealed class ReplicaSupply(
    Guid cluster, PeerDirectory directory, NodeLog log, ReplicaFolders folders, TimeProvider time) : IDisposable
{
    private readonly ConcurrentDictionary<NodeAddress, SnapshotClient> _clients = [];

    /// <summary>Null: clear text.</summary>
    public ChannelTls? Tls { get; init; }

    /// <inheritdoc cref="SnapshotClient.AvailableBytes"/>
    public Func<long> AvailableBytes { get; init; } = static () => long.MaxValue;

    /// <summary>Whether the node's log has this very replica.</summary>
    public bool Knows(ReplicaIdentity replica) => Find(replica.Group) == replica;

    /// <summary>The replica of a group that the node's log has; null if it has none.</summary>
    public ReplicaIdentity? Find(uint group) => GroupLog.FindIdentity(log.Store, group);

    /// <summary>Whether the node gave this replica up for good.</summary>
    public bool GaveUp(ReplicaIdentity replica) => GroupLog.IsRetired(log.Store, replica);

    public Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ReplicaIdentity replica, ulong from, CancellationToken token)
        => FindClient(from) is { } client
            ? LogCatchUp.FindFoundingAsync(client, replica.Group, replica.Replica, token)
            : Task.FromResult<(CatchUpOutcome, Membership?)>((CatchUpOutcome.AskAnother, null));

    public Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
        IReplicatedLog learner, ulong from, CancellationToken token)
        => FindClient(from) is { } client
            ? ((RaftGroup)learner).CatchUpAsync(client, token)
            : Task.FromResult((CatchUpOutcome.AskAnother, 0L));

    /// <exception cref="SnapshotException">It could not be had now.</exception>
    public Task<FetchedState> FetchAsync(
        ReplicaIdentity replica, ulong from, IProgress<SnapshotProgress> progress, CancellationToken token)
        => FindClient(from) is { } client
            ? folders.FetchAsync(replica, client, progress, token)
            : throw new SnapshotException($"The node that hosts replica {from} is unknown");

    /// <inheritdoc cref="ReplicaFolders.InstallAsync"/>
    public Task InstallAsync(ReplicaIdentity replica, FetchedState state) => folders.InstallAsync(replica, state);

    public void Discard(FetchedState state) => folders.Discard(state);

    /// <inheritdoc cref="ReplicaFolders.RetireAsync"/>
    public Task RetireAsync(ReplicaIdentity replica) => folders.RetireAsync(replica);

    public void Dispose()
    {
        foreach (SnapshotClient client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private SnapshotClient? FindClient(ulong replica)
        => directory.Find(replica) is { } address
            ? _clients.GetOrAdd(address, at => new(cluster, at, time, Tls) { AvailableBytes = AvailableBytes })
            : null;
}
