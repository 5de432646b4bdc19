using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Routing.Items;

namespace DynaCluster.Replication.Owners;

/// <summary>
/// Sends calls to the nodes of other clusters. It prefers a node in this region, and for a transaction one in the
/// leader's region. If a node cannot reach the leader, it uses another (hazard G21). Thread-safe.
/// </summary>
/// <param name="connect">Opens a channel to the only endpoint of a definition.</param>
/// <param name="runs">What this node has recorded of other clusters; null if it has no data directory.</param>
public sealed class GatewayClient(
    CatalogView catalog, Func<RegionDefinition, IRegionChannel> connect, RunLedger? runs, TimeProvider time)
    : IDisposable
{
    private static readonly TimeSpan s_probePause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_urgentProbePause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();

    /// <summary>By the cluster, its CA certificates and the address, so that other changes keep calls alive.</summary>
    private readonly Dictionary<(string Cluster, int Authorities, string Address), GatewayEndpoint> _endpoints = [];
    private readonly Dictionary<uint, (RegionDefinition Region, GatewayEndpoint[] Endpoints)> _regions = [];

    /// <inheritdoc cref="GatewayCall"/>
    public async ValueTask<GatewayResponse> CallAsync(uint region, GatewayRequest request, CancellationToken token)
    {
        ClusterDefinition own = catalog.Current.Cluster;
        (request.Region, request.ClusterId) = (RegionId.Of(own.Region), own.ClusterId);
        RegionDefinition? called = catalog.Current.Regions.FirstOrDefault(one => one.Id == region);
        request.Witnessed = called is null ? null : RollbackDetector.LatestOf(runs, called);
        bool mayBeApplied = false;
        for (long begun = time.GetTimestamp(); time.GetElapsedTime(begun) < Limits.GatewayPatience;)
        {
            if (EndpointsOf(region) is not { } endpoints)
            {
                return GatewayCalls.Failure(mayBeApplied
                    ? ApiErrors.InternalFailure
                    : ApiErrors.OwnerUnreachable with { Code = ErrorCode.RegionNotFound });
            }

            GatewayEndpoint? chosen = Choose(endpoints, request, own.Region);
            TimeSpan pause = chosen is null ? s_urgentProbePause : s_probePause;
            Task[] probes = [.. endpoints.Select(one => one.Probe(request, pause)).OfType<Task>()];
            if (chosen is null)
            {
                await Task.WhenAny([Task.Delay(s_urgentProbePause, time, token).OnContext(), .. probes]);
                token.ThrowIfCancellationRequested();
                continue;
            }

            GatewayResponse response = await chosen.CallAsync(request, token);
            RequestFate? outcome = response.Error?.Fate;
            if (outcome == RequestFate.NotApplied || (outcome == RequestFate.Unknown && request.IsRead))
            {
                continue;
            }

            // Only a token makes a write safe to send again, and only a commit ends the doubt (hazard G2).
            if (outcome == RequestFate.Unknown && request.Transact is not null)
            {
                mayBeApplied = true;
                continue;
            }

            return !mayBeApplied || response.Transact?.Verdict is TransactVerdict.Done or TransactVerdict.Repeated
                ? response
                : GatewayCalls.Failure(ApiErrors.InternalFailure);
        }

        return GatewayCalls.Failure(mayBeApplied ? ApiErrors.InternalFailure : ApiErrors.NotApplied);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _regions.Clear();
            CloseUnused();
        }
    }

    private static GatewayEndpoint? Choose(GatewayEndpoint[] endpoints, GatewayRequest request, string ownRegion)
    {
        bool needsLeader = request.Transact is not null || request.TransactRead is not null;
        (GatewayEndpoint Endpoint, GatewaySight Sight)[] usable =
            [.. from one in endpoints let sight = one.Sight where sight is not null select (one, sight)];
        string? leader = usable.Select(static one => one.Sight).Where(static sight => sight.LeaderZone.Length > 0)
            .MaxBy(static sight => sight.At)?.LeaderZone;
        return usable.OrderByDescending(one => one.Sight.Zone == (needsLeader ? leader : ownRegion))
            .ThenByDescending(one => one.Sight.Zone == (needsLeader ? ownRegion : leader))
            .FirstOrDefault().Endpoint;
    }

    /// <returns>Null if the region is not connected.</returns>
    private GatewayEndpoint[]? EndpointsOf(uint id)
    {
        RegionDefinition? region = catalog.Current.Regions.FirstOrDefault(one => one.Id == id);
        lock (_gate)
        {
            if (_regions.TryGetValue(id, out (RegionDefinition Region, GatewayEndpoint[] Endpoints) known)
                && known.Region.Equals(region))
            {
                return known.Endpoints;
            }

            _regions.Remove(id);
            if (region is not null)
            {
                _regions.Add(id, (region, [.. region.Endpoints.Select(address => Open(region, address))]));
            }

            CloseUnused();
            return region is null ? null : _regions[id].Endpoints;
        }
    }

    private GatewayEndpoint Open(RegionDefinition region, string address)
    {
        (string, int, string) key = (region.ClusterId, region.Authorities.GetHashCode(), address);
        if (!_endpoints.TryGetValue(key, out GatewayEndpoint? endpoint))
        {
            RegionDefinition single = region.Clone();
            single.GivenEndpoints.Clear();
            single.Endpoints.Clear();
            single.Endpoints.Add(address);
            _endpoints.Add(key, endpoint = new GatewayEndpoint(connect(single), time));
        }

        return endpoint;
    }

    private void CloseUnused()
    {
        foreach (((string, int, string) key, GatewayEndpoint endpoint) in _endpoints)
        {
            if (!_regions.Values.Any(region => region.Endpoints.Contains(endpoint)))
            {
                _endpoints.Remove(key);
                (endpoint.Channel as IDisposable)?.Dispose();
            }
        }
    }
}
