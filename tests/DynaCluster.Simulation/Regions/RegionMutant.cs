using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Regions;

/// <summary>Faults of what brings regions together, kept as doubles: they must be found.</summary>
public sealed record RegionMutant
{
    public static RegionMutant None { get; } = new();

    /// <summary>By the name that ./dev sim --mutant takes.</summary>
    public static IReadOnlyDictionary<string, RegionMutant> All { get; }
        = new SortedDictionary<string, RegionMutant>(StringComparer.Ordinal)
        {
            ["confirms-without-delivery"] = new()
            {
                Checker = Checker.Regions,
                Road = static (road, random) => new ForgetfulRoad(road, random),
            },
            ["deletes-replica-at-once"] = new()
            {
                Checker = Checker.Regions,
                Handovers = static (groups, _) => new ForgedMessages(groups, static _ => null, HideBacklog),
            },
            ["purges-tombstones-at-once"] = new()
            {
                Checker = Checker.Regions,
                Groups = static (groups, _) => new HastyPurge(groups),
            },
            ["split-purges-without-child"] = WithLateChildren(areOmitted: true) with
            {
                Checker = Checker.Regions,
                Prepare = static forms => forms with { Elastic = new() },
            },
        };

    /// <summary>The checker that must detect the mutant.</summary>
    public Checker Checker { get; init; }

    /// <summary>Turns on the features that the mutant needs.</summary>
    internal Func<NodeForms, NodeForms> Prepare { get; init; } = static forms => forms;

    /// <summary>Changes the nodes of the stretch cluster.</summary>
    internal Func<NodeForms, NodeForms> Stretch { get; init; } = static forms => forms;

    /// <summary>The way to another region.</summary>
    internal Func<IRegionChannel, Random, IRegionChannel> Road { get; init; } = static (road, _) => road;

    /// <summary>The way of a replicator to the groups of its region.</summary>
    internal Func<IPartitionChannel, SimulatedCluster, IPartitionChannel> Groups { get; init; } =
        static (groups, _) => groups;

    /// <summary>The way of a replicator's client, which drains tables, to the groups of its cluster.</summary>
    internal Func<IPartitionChannel, SimulatedCluster, IPartitionChannel> Handovers { get; init; } =
        static (groups, _) => groups;

    /// <summary>Whether strongly consistent reads are served by the mirror of their region.</summary>
    internal bool ReadsMirrors { get; init; }

    /// <inheritdoc cref="LateChildren"/>
    public static RegionMutant WithLateChildren(bool areOmitted)
        => new() { Groups = (groups, cluster) => new LateChildren(groups, cluster, areOmitted) };

    private static void HideBacklog(IGroupAnswer answer)
    {
        foreach (ShippingState lane in (answer as ReplicationResponse)?.Status?.States ?? [])
        {
            lane.PendingRecords = 0;
        }
    }

    /// <summary>Says of some deliveries that they were taken, and does not make them.</summary>
    private sealed class ForgetfulRoad(IRegionChannel road, Random random) : RoadDouble(road)
    {
        private const int ForgottenOneOf = 10;

        public override ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
            => random.Next(ForgottenOneOf) == 0
                ? new(new DeliveryResponse { Verdict = DeliveryVerdict.Taken })
                : base.DeliverAsync(request, token);
    }
}
