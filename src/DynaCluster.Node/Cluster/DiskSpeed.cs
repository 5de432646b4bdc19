using System.Collections.Frozen;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Compares this node's disk with those of the other nodes. It compares this disk's fastest recent sync with the
/// others' slowest, so two nodes never find each other faster, and leadership does not circle among slow disks. One
/// task updates it; any task may read it.
/// </summary>
internal sealed class DiskSpeed(ulong self, CatalogView view, TimeProvider time)
{
    /// <summary>A disk is slow if its syncs take at least this long, and <see cref="SlowDiskFactor"/> times as long as
    /// those of a quorum of the other disks.</summary>
    private static readonly TimeSpan s_slowSyncMin = TimeSpan.FromMilliseconds(200);
    private const int SlowDiskFactor = 10;

    private volatile FrozenSet<ulong> _fasterNodes = FrozenSet<ulong>.Empty;
    private volatile bool _isSlow;
    private int _slowPolls;
    private (long At, TimeSpan Sync)? _lastSlow;

    /// <summary>Whether some group of this node has a majority of much faster disks.</summary>
    public bool IsSlow => _isSlow;

    /// <summary>Whether this disk is slow, and the others are not much faster, so that no node can take over.</summary>
    public bool AreAllSlow => _slowPolls >= Limits.FaultPollsMin && _fasterNodes.Count == 0;

    /// <summary>Whether a majority of these voters has much faster disks, and can do without this one.</summary>
    public bool MustStepDown(Membership members) => _fasterNodes is { Count: > 0 } faster
        && view.Current.NodesByReplica is var nodes
        && 2 * members.Voters.Count(voter => faster.Contains(nodes.GetValueOrDefault(voter))) > members.Voters.Count;

    public void Hear(SyncTime own, IReadOnlyList<PeerPoll> polls)
    {
        _slowPolls = own.Least >= s_slowSyncMin ? _slowPolls + 1 : 0;
        if (_slowPolls >= Limits.FaultPollsMin)
        {
            _lastSlow = (time.GetTimestamp(), own.Least);
        }

        // A disk that was slow together with the others has no reason to rest when they all recover.
        if (_lastSlow is var (at, _) && (time.GetElapsedTime(at) >= Limits.DiskRest || (_slowPolls == 0 && !_isSlow)))
        {
            _lastSlow = null;
        }

        FrozenSet<ulong> faster = _lastSlow is var (_, sync)
            ? polls.Where(poll => poll.Hello is { HasSyncUs: true } hello
                    && hello.SyncUs <= sync.TotalMicroseconds / SlowDiskFactor)
                .Select(static poll => poll.Node.Id).ToFrozenSet()
            : FrozenSet<ulong>.Empty;
        _fasterNodes = faster;
        _isSlow = faster.Count > 0 && view.Current.Placements.Values.Any(group
            => group.Replicas.Any(replica => replica.Node == self)
            && 2 * group.Replicas.Count(replica => faster.Contains(replica.Node)) > group.Replicas.Count);
    }
}
