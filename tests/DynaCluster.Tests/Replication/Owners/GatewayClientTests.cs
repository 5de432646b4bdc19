using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Owners;
using DynaCluster.Routing.Items;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Tests.Replication.Owners;

/// <summary>The caller is in "us". Each gateway has the name of its zone, and "eu" has the leader.</summary>
public sealed class GatewayClientTests
{
    private readonly List<string> _called = [];

    [Theory]
    [InlineData(null, "us us")]
    [InlineData(RequestFate.NotApplied, "us eu eu")]
    public void HazardG21_a_gateway_that_cannot_reach_the_leader_is_avoided(RequestFate? local, string called)
    {
        Assert.Equal([null, null], Call(local, new() { Write = new() }, new() { Write = new() }));
        Assert.Equal(called, string.Join(' ', _called));
    }

    [Fact]
    public void HazardG02_a_write_with_an_unknown_outcome_is_not_sent_again_but_a_read_is()
    {
        Assert.Equal([ApiErrors.InternalFailure], Call(RequestFate.Unknown, new GatewayRequest { Write = new() }));
        Assert.Equal([null], Call(RequestFate.Unknown, new GatewayRequest { Get = new() }));
        Assert.Equal(["us", "us", "eu"], _called);
    }

    /// <param name="local">How the gateway in "us" fails, from its first call on; null if it works.</param>
    private List<ApiError?> Call(RequestFate? local, params GatewayRequest[] requests)
    {
        CatalogView catalog = new();
        catalog.Advance(new CatalogSnapshot
        {
            Revision = 1,
            Cluster = new() { Region = "us" },
            Regions = [new() { Id = 1, Endpoints = { "us", "eu", "ap" } }],
        });
        bool hasFailed = false;
        GatewayResponse Respond(string zone, GatewayRequest request)
        {
            _called.AddRange(request.Ping is null ? [zone] : []);
            hasFailed |= request.Ping is null;
            return zone == "us" && hasFailed && local is { } outcome
                ? new() { Error = new() { Fate = outcome } }
                : new() { Zone = zone, LeaderZone = "eu" };
        }

        SimulatedWorld world = new(1);
        List<ApiError?> errors = [];
        world.Run(async () =>
        {
            using GatewayClient client = new(
                catalog, one => new ScriptedRegion { OnGateway = call => Respond(one.Endpoints[0], call) }, runs: null,
                world.Time);
            foreach (GatewayRequest request in requests)
            {
                errors.Add(GatewayCalls.ErrorOf(await client.CallAsync(1, request, CancellationToken.None)));
            }
        });
        return errors;
    }
}
