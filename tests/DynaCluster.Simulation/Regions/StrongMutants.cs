using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Regions;

/// <summary>Each omits what prevents one hazard of strongly consistent tables. The mutant of G3 is in
/// scripts/guards.</summary>
public static class StrongMutants
{
    /// <summary>By the name that ./dev sim --mutant takes.</summary>
    public static IReadOnlyDictionary<string, RegionMutant> All { get; }
        = new SortedDictionary<string, RegionMutant>(StringComparer.Ordinal)
        {
            ["g1-reads-a-mirror"] = new() { Checker = Checker.Counter, ReadsMirrors = true },
            ["g2-resends-writes"] =
                new() { Checker = Checker.Linearizability, Road = static (road, _) => new Resending(road) },
            ["g4-leases-beyond-promises"] = new()
            {
                Checker = Checker.RaftLog,
                Stretch =
                    static forms => forms with { LeaseDuration = ClusterTiming.Stretch.Scale(forms.LeaseDuration) },
            },
            ["g6-merges-versions"] = new() { Checker = Checker.Regions, Road = static (road, _) => new Merging(road) },
            ["g15-ignores-locks"] = new()
            {
                Checker = Checker.Transfers,
                Handovers = static (groups, _) => new Edited(groups, static response
                    => (response as LocksResponse)?.Any = false),
            },
            ["g16-ignores-epochs"] = new()
            {
                Checker = Checker.Counter,
                Handovers = static (groups, cluster) => new CommittingAnyEpoch(groups, cluster),
            },
            ["g17-drains-only-the-successor"] = new()
            {
                Checker = Checker.Regions,
                Handovers = static (groups, cluster)
                    => cluster.Forms.StretchZones.Count > 0 ? groups : new Edited(groups, HideLagOfRegions),
            },
            ["g18-forgets-tokens"] =
                new() { Checker = Checker.Transfers, Road = static (road, _) => new ForgettingTokens(road) },
        };

    private static void HideLagOfRegions(IGroupAnswer response)
    {
        foreach (ShippingState lane in (response as ReplicationResponse)?.Status?.States ?? [])
        {
            lane.PendingRecords = lane.Region == RegionId.Of("stretch") ? lane.PendingRecords : 0;
        }
    }

    private sealed class CommittingAnyEpoch(IPartitionChannel groups, SimulatedCluster cluster) : IPartitionChannel
    {
        public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            if (request is CatalogRequest { Handover: { Step: HandoverStep.Commit } commit })
            {
                commit.Epoch = cluster.NewestCatalog.Find(commit.TableId)?.Schema.OwnerEpoch ?? 0;
            }

            return groups.SendAsync(request, token);
        }
    }

    private sealed class Edited(IPartitionChannel groups, Action<IGroupAnswer> edit) : IPartitionChannel
    {
        public async ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            IGroupAnswer response = await groups.SendAsync(request, token);
            edit(response);
            return response;
        }
    }

    private sealed class Resending(IRegionChannel road) : RoadDouble(road)
    {
        public override async ValueTask<GatewayResponse> CallGatewayAsync(
            GatewayRequest request, TimeSpan timeout, CancellationToken token)
        {
            GatewayResponse response = await base.CallGatewayAsync(request, timeout, token);
            return response.Error?.Fate == RequestFate.Unknown
                ? new() { Error = new() { Fate = RequestFate.NotApplied } }
                : response;
        }
    }

    private sealed class Merging(IRegionChannel road) : RoadDouble(road)
    {
        public override ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        {
            DeliveryRequest merged = request.Clone();
            merged.Changes.Clear();
            merged.Changes.Add(request.Changes.Reverse().DistinctBy(static change => change.Key));
            return base.DeliverAsync(merged, token);
        }
    }

    private sealed class ForgettingTokens(IRegionChannel road) : RoadDouble(road)
    {
        public override ValueTask<GatewayResponse> CallGatewayAsync(
            GatewayRequest request, TimeSpan timeout, CancellationToken token)
            => request is { Token: null, Tokens: null }
                ? base.CallGatewayAsync(request, timeout, token)
                : new(new GatewayResponse());
    }
}
