using System.Collections.Frozen;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Placement.Catalog;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Tracks which storage nodes have free disk space, as last reported to this node. A quorum must store each write, so a
/// group accepts writes that add data while a majority of its voters have space, whichever node leads. One task updates
/// it; any task may read it.
/// </summary>
/// <param name="self">This node's id.</param>
public sealed class ClusterDisks(ulong self, FreeSpace own, CatalogView view, TimeProvider time)
{
    /// <summary>A node that had free disk space is considered full once it is unreachable for longer.</summary>
    internal static readonly TimeSpan DiskSilenceMax = TimeSpan.FromMinutes(1);

    /// <summary>When each other node was last known to have space; null if it reported that it has none.</summary>
    private readonly Dictionary<ulong, long?> _hadSpaceAt = [];
    private volatile FrozenSet<ulong> _nodesWithoutSpace = FrozenSet<ulong>.Empty;
    private volatile FrozenSet<ulong> _nodesLowOnSpace = FrozenSet<ulong>.Empty;
    private volatile FrozenSet<ulong> _paused = FrozenSet<ulong>.Empty;
    private volatile bool _declinesLeadership;
    private long? _nearlyFullAt;

    public FreeSpace Own => own;

    /// <summary>
    /// Whether another node should lead, because this node's disk is or recently was nearly full and another node has
    /// space.
    /// </summary>
    public bool GivesWay => _declinesLeadership;

    /// <summary>The replicas to which this node's leaders should send no entries.</summary>
    public FrozenSet<ulong> PausedReplicas => _paused;

    /// <summary>
    /// Pauses a data group's replica on a critical node if all other replicas have space (hazard E30). It is not paused
    /// while another replica is leaving, because the membership change needs all remaining replicas.
    /// </summary>
    /// <param name="critical">The nodes that have used half of their reserves.</param>
    /// <param name="healthy">The nodes that respond and have space.</param>
    public void ChoosePaused(HashSet<ulong> critical, HashSet<ulong> healthy) => _paused = (
        from placement in view.Current.Placements.Values
        where critical.Count > 0 && placement is { Group: not 0, Replicas.Count: > 2 }
        from replica in placement.Replicas
        where critical.Contains(replica.Node)
            && placement.Replicas.All(other => other == replica || (!other.Leaving && healthy.Contains(other.Node)))
        select replica.Replica).ToFrozenSet();

    /// <param name="others">The other storage nodes and their reports; null for an unreachable node.</param>
    public void Hear(IReadOnlyCollection<(ulong Node, bool? IsNearlyFull)> others)
    {
        long now = time.GetTimestamp();
        foreach ((ulong node, bool? isOtherFull) in others)
        {
            _hadSpaceAt[node] = isOtherFull switch
            {
                true => null,
                false => now,
                null => _hadSpaceAt.GetValueOrDefault(node, now), // the node may only be restarting
            };
        }

        _nodesWithoutSpace = others.Select(static other => other.Node)
            .Where(node => _hadSpaceAt[node] is not { } at || time.GetElapsedTime(at) > DiskSilenceMax)
            .ToFrozenSet();
        _nearlyFullAt = own.IsNearlyFull ? now : _nearlyFullAt;
        _declinesLeadership = _nearlyFullAt is { } last && time.GetElapsedTime(last) < Limits.DiskRest
            && _nodesWithoutSpace.Count < others.Count;
    }

    /// <param name="nodes">The other nodes whose disks are low. Those that count as full are added.</param>
    public void SetLowDisks(IEnumerable<ulong> nodes)
        => _nodesLowOnSpace = nodes.Concat(_nodesWithoutSpace).ToFrozenSet();

    /// <summary>Whether no quorum of a group's voters has more than twice its reserve.</summary>
    public bool IsLowOnQuorum(Membership members) => LacksQuorum(members, own.IsLow, _nodesLowOnSpace);

    /// <summary>Whether a group must reject writes that add data, because no quorum of its voters has space.</summary>
    public bool LacksQuorum(Membership members) => LacksQuorum(members, own.IsNearlyFull, _nodesWithoutSpace);

    private bool LacksQuorum(Membership members, bool lacksOwnSpace, FrozenSet<ulong> withoutSpace)
    {
        if (!lacksOwnSpace && withoutSpace.Count == 0)
        {
            return false;
        }

        FrozenDictionary<ulong, ulong> nodes = view.Current.NodesByReplica;
        int votersWithSpace = members.Voters.Select(voter => nodes.GetValueOrDefault(voter, self))
            .Count(node => node == self ? !lacksOwnSpace : !withoutSpace.Contains(node));
        return 2 * votersWithSpace <= members.Voters.Count;
    }
}
