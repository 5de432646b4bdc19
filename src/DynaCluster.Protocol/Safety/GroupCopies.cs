namespace DynaCluster.Protocol.Safety;

/// <summary>A partition group's actual replica counts, compared with its target.</summary>
/// <param name="Wanted">The target: one replica while the storage nodes span fewer than three zones, otherwise three.
/// Never less than the number assigned to the group.</param>
/// <param name="There">Voting replicas on nodes that are reachable, not removed, and have space for writes.</param>
/// <param name="Voters">All voters, including those on unreachable or removed nodes.</param>
/// <param name="LivingVoters">Voters on reachable nodes.</param>
/// <param name="RoomyVoters">Voters on reachable nodes whose disks are not nearly full.</param>
public sealed record GroupCopies(
    int Wanted, int There, int Voters, int LivingVoters, int RoomyVoters, bool HasLeader)
{
    /// <summary>As soon as the storage nodes are in as many zones.</summary>
    public const int Most = 3;

    public bool IsComplete => There >= Wanted;

    /// <summary>Somebody leads, and is not about to find out that no majority follows.</summary>
    public bool IsServing => HasLeader && LivingVoters * 2 > Voters;

    /// <summary>It takes writes that grow, too: most disks have room for them.</summary>
    public bool IsWritable => IsServing && RoomyVoters * 2 > Voters;

    /// <summary>Whichever node is lost next, the group goes on.</summary>
    public bool StandsLoss => IsServing && (LivingVoters - 1) * 2 > Voters;

    public static GroupCopies Of(ClusterStatusResponse status, GroupReport group)
    {
        Dictionary<ulong, NodeReport> nodes = status.Nodes.ToDictionary(static node => node.Definition.Id);
        ReplicaReport[] voters = [.. group.Replicas.Where(static replica => replica.Voter)];
        ReplicaReport[] living = [.. voters.Where(replica => replica.State is { Role: not ReplicaRole.Closed }
            && nodes.GetValueOrDefault(replica.Node) is { Alive: true })];
        return new GroupCopies(
            Math.Max(WantedIn(status), group.Replicas.Count(static replica => !replica.Leaving)),
            living.Count(replica => !replica.State.NeedsSnapshot
                && (voters.Length == 1 || nodes[replica.Node].Load?.DiskCritical != true)
                && nodes[replica.Node].Definition.State == NodeState.Active),
            voters.Length,
            living.Length,
            living.Count(replica => !nodes[replica.Node].DiskNearlyFull),
            group.LeaderNode != 0);
    }

    /// <summary>Copies that every group is to have.</summary>
    public static int WantedIn(ClusterStatusResponse status)
        => status.Nodes.Where(static node => node.Definition is { State: NodeState.Active, Storage: true })
            .Select(static node => node.Definition.Zone).Distinct().Count() >= Most ? Most : 1;
}
