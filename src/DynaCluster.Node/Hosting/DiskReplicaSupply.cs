using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// The supply of a real node, which fetches over gRPC and stores states in the replicas' directories. The replicas'
/// logs must be <see cref="RaftGroup"/>s.
/// </summary>
public sealed class DiskReplicaSupply(
    Guid cluster, PeerDirectory directory, NodeLog log, ReplicaFolders folders, TimeProvider time)
    : ReplicaSupply(log), IDisposable
{
    private readonly ConcurrentDictionary<NodeAddress, SnapshotClient> _clients = [];

    /// <summary>Null for plaintext.</summary>
    public ChannelTls? Tls { get; init; }

    /// <inheritdoc cref="ChannelSettings.Run"/>
    public ulong Run { get; init; }

    public required FreeSpace Space { get; init; }

    public override Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ReplicaIdentity replica, ulong from, CancellationToken token)
        => FindClient(from) is { } client
            ? LogCatchUp.FindFoundingAsync(client, replica.Group, replica.Replica, token)
            : Task.FromResult<(CatchUpOutcome, Membership?)>((CatchUpOutcome.TryAnother, null));

    public override Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
        IReplicatedLog learner, ulong from, CancellationToken token)
        => FindClient(from) is { } client
            ? ((RaftGroup)learner).CatchUpAsync(client, token)
            : Task.FromResult((CatchUpOutcome.TryAnother, 0L));

    public override Task<FetchedState> FetchAsync(
        ReplicaIdentity replica, ulong from, IProgress<SnapshotProgress> progress, CancellationToken token)
        => FindClient(from) is { } client
            ? folders.FetchAsync(replica, client, progress, token)
            : throw new SnapshotException($"The node that hosts replica {from} is unknown");

    public override Task InstallAsync(ReplicaIdentity replica, FetchedState state)
        => folders.InstallAsync(replica, state);

    public override ReplicaChecks LoadChecks(uint group) => ReplicaChecksFile.Load(folders.Current(group));

    public override bool TrySaveChecks(uint group, ReplicaChecks checks)
        => ReplicaChecksFile.TrySave(folders.Current(group), checks);

    public override void SetAside(ReplicaIdentity replica)
        => folders.SetAside.Keep(folders.Current(replica.Group), replica);

    public override void Discard(FetchedState state) => folders.Discard(state);

    public override Task RetireAsync(ReplicaIdentity replica) => folders.RetireAsync(replica);

    public void Dispose()
    {
        foreach (SnapshotClient client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private SnapshotClient? FindClient(ulong replica)
        => directory.Find(replica) is { } address
            ? _clients.GetOrAdd(address, at => new(cluster, at, time, Tls, Run) { Space = Space })
            : null;
}
