using System.Collections.Frozen;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;

namespace DynaCluster.Node.Groups;

/// <summary>
/// Tracks which storage nodes have free disk space, as last reported to this node. A quorum must store each write, so a
/// group accepts writes that add data while a majority of its voters have space, whichever node leads. One task updates
/// it; any task may read it.
/// </summary>
/// <param name="self">This node's id.</param>
internal sealed class DiskRoom(ulong self, CatalogView view, TimeProvider time)
{
    /// <summary>When each other node was last known to have space; null if it reported that it has none.</summary>
    private readonly Dictionary<ulong, long?> _roomAt = [];
    private volatile FrozenSet<ulong> _lacking = FrozenSet<ulong>.Empty;
    private volatile FrozenSet<ulong> _low = FrozenSet<ulong>.Empty;
    private volatile FrozenSet<ulong> _paused = FrozenSet<ulong>.Empty;
    private volatile bool _givesWay;
    private long? _lackedAt;

    /// <summary>
    /// Whether another node should lead, because this node's disk is or recently was nearly full and another node has
    /// space.
    /// </summary>
    public bool GivesWay => _givesWay;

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

    /// <param name="isNearlyFull">Whether this node's disk is nearly full.</param>
    /// <param name="others">The other storage nodes and their reports; null for an unreachable node.</param>
    public void Hear(bool isNearlyFull, IReadOnlyCollection<(ulong Node, bool? IsNearlyFull)> others)
    {
        long now = time.GetTimestamp();
        foreach ((ulong node, bool? isOtherFull) in others)
        {
            _roomAt[node] = isOtherFull switch
            {
                true => null,
                false => now,
                null => _roomAt.GetValueOrDefault(node, now), // the node may only be restarting
            };
        }

        _lacking = others.Select(static other => other.Node)
            .Where(node => _roomAt[node] is not { } at || time.GetElapsedTime(at) > Limits.DiskSilenceMax)
            .ToFrozenSet();
        _lackedAt = isNearlyFull ? now : _lackedAt;
        _givesWay = _lackedAt is { } last && time.GetElapsedTime(last) < Limits.DiskRest
            && _lacking.Count < others.Count;
    }

    /// <param name="nodes">The other nodes whose disks are low, or nearly full.</param>
    public void HearOfLowDisks(IEnumerable<ulong> nodes) => _low = nodes.ToFrozenSet();

    /// <summary>Every replica keeps the changes that wait for the archive, so a follower's disk can run low first.
    /// </summary>
    public bool IsLowOnAnyOf(Membership members)
        => members.Voters.Any(voter => _low.Contains(view.Current.NodesByReplica.GetValueOrDefault(voter)));

    /// <summary>Whether a group must reject writes that add data, because no quorum of its voters has space.</summary>
    /// <param name="isNearlyFull">Whether this node's disk is nearly full.</param>
    public bool IsLackedBy(Membership members, bool isNearlyFull)
    {
        FrozenSet<ulong> lacking = _lacking;
        if (!isNearlyFull && lacking.Count == 0)
        {
            return false;
        }

        FrozenDictionary<ulong, ulong> nodes = view.Current.NodesByReplica;
        int roomy = members.Voters.Select(voter => nodes.GetValueOrDefault(voter, self))
            .Count(node => node == self ? !isNearlyFull : !lacking.Contains(node));
        return 2 * roomy <= members.Voters.Count;
    }
}
