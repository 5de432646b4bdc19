namespace DynaCluster.Protocol.Safety;

/// <summary>A partition group's actual replica counts, compared with its target.</summary>
/// <param name="Wanted">The target: five if the operator has set that. Otherwise it is one replica while the storage
/// nodes span fewer than three zones, and then three. Never less than the number assigned to the group.</param>
/// <param name="There">Healthy voters on nodes that are not removed, and have space for writes.</param>
/// <param name="Voters">All voters, including those on unreachable or removed nodes.</param>
/// <param name="LivingVoters">Voters that are open on reachable nodes whose disks respond.</param>
/// <param name="RoomyVoters">Those of them whose disks are not nearly full.</param>
public sealed record GroupCopies(
    int Wanted, int There, int Voters, int LivingVoters, int RoomyVoters, bool HasLeader)
{
    /// <summary>Healthy voters whose disks are not nearly full. Only they can stand in for a failed one.</summary>
    public required int ReliableVoters { get; init; }

    /// <summary>The replicas that are damaged or disputed.</summary>
    public int Damaged { get; init; }

    /// <summary>The group belongs to a stretch cluster, and rejects writes because one region has most of its voters.
    /// </summary>
    public bool LacksRegions { get; init; }

    public bool IsComplete => There >= Wanted;

    /// <summary>The group has a leader, and a majority can follow it.</summary>
    public bool IsServing => HasLeader && LivingVoters * 2 > Voters;

    /// <summary>It also accepts writes that add data, because a majority has space for them.</summary>
    public bool IsWritable => IsServing && !LacksRegions && RoomyVoters * 2 > Voters;

    /// <summary>Whichever node fails next, all of the group's keys stay readable and writable.</summary>
    public bool StandsLoss => IsServing && (ReliableVoters - 1) * 2 > Voters;

    /// <summary>The same holds for any two nodes.</summary>
    public bool ToleratesTwoFailures => IsServing && (ReliableVoters - 2) * 2 > Voters;

    public static GroupCopies Of(ClusterStatusResponse status, GroupReport group)
    {
        Dictionary<ulong, NodeReport> nodes = status.Nodes.ToDictionary(static node => node.Definition.Id);
        ReplicaReport[] voters = [.. group.Replicas.Where(static replica => replica.Voter)];
        ReplicaReport[] living = [.. voters.Where(replica
            => replica.State is { Role: not ReplicaRole.Closed, DiskHangs: false }
            && nodes.GetValueOrDefault(replica.Node) is { Alive: true })];
        ReplicaReport[] healthy = [.. living.Where(replica
            => ReplicaHealth.ProblemOf(replica.State, group.LeaderNode != 0) == ReplicaProblem.None)];
        return new GroupCopies(
            Math.Max(WantedIn(status), group.Replicas.Count(static replica => !replica.Leaving)),
            healthy.Count(replica => (voters.Length == 1 || nodes[replica.Node].Load?.DiskCritical != true)
                && nodes[replica.Node].Definition.State == NodeState.Active
                && !group.Replicas.Any(newer => newer.Node == replica.Node && newer.Replica > replica.Replica)),
            voters.Length,
            living.Length,
            living.Count(replica => !nodes[replica.Node].DiskNearlyFull),
            group.LeaderNode != 0)
        {
            ReliableVoters = healthy.Count(replica => !nodes[replica.Node].DiskNearlyFull),
            LacksRegions = IsStretch(status) && voters.CountBy(
                replica => nodes.GetValueOrDefault(replica.Node)?.Definition.Zone ?? "")
                .Any(zone => zone.Value * 2 > voters.Length),
            Damaged = group.Replicas.Count(static replica => replica.State is { Damage: not ReplicaDamage.None }),
        };
    }

    /// <summary>The target number of replicas for every group.</summary>
    public static int WantedIn(ClusterStatusResponse status) => status.Replicas == ZoneRule.Five ? ZoneRule.Five
        : IsStretch(status) ? ZoneRule.Three
        : status.Nodes.Where(static node => node.Definition is { State: NodeState.Active, Storage: true })
            .DistinctBy(static node => node.Definition.Zone).Count() >= ZoneRule.Three ? ZoneRule.Three
        : 1;

    private static bool IsStretch(ClusterStatusResponse status)
        => status.Nodes.Any(static node => node.Definition.StretchZones.Count > 0);
}
