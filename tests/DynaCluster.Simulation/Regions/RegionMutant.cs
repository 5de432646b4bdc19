using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Checkers;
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

    /// <summary>The way to another region.</summary>
    internal Func<IRegionChannel, Random, IRegionChannel> Road { get; init; } = static (road, _) => road;

    /// <summary>The way of a replicator to the groups of its region.</summary>
    internal Func<IPartitionChannel, SimulatedCluster, IPartitionChannel> Groups { get; init; } =
        static (groups, _) => groups;

    /// <inheritdoc cref="LateChildren"/>
    public static RegionMutant WithLateChildren(bool areOmitted)
        => new() { Groups = (groups, cluster) => new LateChildren(groups, cluster, areOmitted) };

    /// <summary>Says of some deliveries that they were taken, and does not make them.</summary>
    private sealed class ForgetfulRoad(IRegionChannel road, Random random) : IRegionChannel
    {
        private const int ForgottenOneOf = 10;

        public ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
            => random.Next(ForgottenOneOf) == 0
                ? new(new DeliveryResponse { Verdict = DeliveryVerdict.Taken })
                : road.DeliverAsync(request, token);

        public ValueTask<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token)
            => road.SyncAsync(request, token);

        public ValueTask<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token)
            => road.DigestAsync(request, token);

        public ValueTask<RegionVersionsResponse> ListVersionsAsync(
            RegionVersionsRequest request, CancellationToken token)
            => road.ListVersionsAsync(request, token);
    }
}
