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
    /// <summary>When each of the others was known to have room; null: it said that it has none.</summary>
    private readonly Dictionary<ulong, long?> _roomAt = [];
    private volatile FrozenSet<ulong> _lacking = FrozenSet<ulong>.Empty;
    private volatile FrozenSet<ulong> _low = FrozenSet<ulong>.Empty;
    private volatile FrozenSet<uint> _paused = FrozenSet<uint>.Empty;
    private volatile bool _givesWay;
    private long? _lackedAt;

    /// <summary>This node's disk is nearly full, or was a short while ago, and another one has room: that one should
    /// lead.</summary>
    public bool GivesWay => _givesWay;

    /// <summary>The groups whose followers on this node store nothing, so that its disk does not fill up.</summary>
    public FrozenSet<uint> PausedGroups => _paused;

    /// <summary>Pauses each data group whose other replicas all respond and have space (hazard E30). A group in which
    /// another replica is leaving continues, because that change of voters needs all that stay.</summary>
    /// <param name="isCritical">Whether this node has used up half of its reserve.</param>
    /// <inheritdoc cref="Hear" path="/param[@name='others']"/>
    public void ChoosePaused(bool isCritical, IReadOnlyCollection<(ulong Node, bool? IsNearlyFull)> others)
        => _paused = !isCritical ? FrozenSet<uint>.Empty : view.Current.Placements.Values
            .Where(group => group.Group != 0 && group.Replicas.Count > 2 && group.Replicas.Any(one => one.Node == self)
                && group.Replicas.All(one => one.Node == self || (!one.Leaving && others.Contains((one.Node, false)))))
            .Select(static group => group.Group).ToFrozenSet();

    /// <param name="isNearlyFull">This node's own disk.</param>
    /// <param name="others">The other storage nodes with what they say of theirs; null: silent.</param>
    public void Hear(bool isNearlyFull, IReadOnlyCollection<(ulong Node, bool? IsNearlyFull)> others)
    {
        long now = time.GetTimestamp();
        foreach ((ulong node, bool? isOtherFull) in others)
        {
            _roomAt[node] = isOtherFull switch
            {
                true => null,
                false => now,
                null => _roomAt.GetValueOrDefault(node, now), // it may only start anew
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

    /// <summary>Whether so many voters of a group lack room that it may not grow.</summary>
    /// <param name="isNearlyFull">This node's own disk.</param>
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
