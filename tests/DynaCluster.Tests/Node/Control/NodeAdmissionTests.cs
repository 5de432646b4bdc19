using DynaCluster.Model.Errors;
using DynaCluster.Node.Control;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Tests.Node.Cluster;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Control;

/// <summary>Nodes that join one after the other at the same address.</summary>
public sealed class NodeAdmissionTests
{
    private const string Address = "127.0.0.1:8002";

    private readonly Leader _leader = new();
    private readonly CatalogView _view = new();
    private readonly Responder _responder = new();

    [Fact]
    public async Task A_node_that_responds_at_a_registered_address_replaces_the_node_there()
    {
        await RegisterAndShowAsync("old");
        _responder.Incarnation = IncarnationOf("new");
        Assert.NotNull((await JoinAsync("new")).Node);
        Assert.Equal(IncarnationOf("new"), _leader.Active.Incarnation);
    }

    [Fact]
    public async Task A_registered_node_that_responds_keeps_its_address()
    {
        await RegisterAndShowAsync("old");
        _responder.Incarnation = IncarnationOf("old");
        Assert.Contains("still responds", (await JoinAsync("new")).Refusal);
    }

    [Fact]
    public async Task The_late_request_of_a_dead_process_does_not_remove_a_successor_that_is_restarting()
    {
        await RegisterAndShowAsync("successor");
        Assert.Equal(new JoinResponse(), await JoinAsync("dead"));
        Assert.Equal(IncarnationOf("successor"), _leader.Active.Incarnation);
    }

    [Fact]
    public async Task The_late_request_of_a_dead_process_does_not_remove_a_successor_that_the_seed_does_not_know()
    {
        _view.Advance(Catalogs.Of(1));
        Assert.NotNull((await JoinAsync("successor")).Node);
        Assert.Equal(new JoinResponse(), await JoinAsync("dead"));
        Assert.Equal(IncarnationOf("successor"), _leader.Active.Incarnation);
    }

    [Fact]
    public async Task A_router_that_no_node_can_reach_replaces_its_predecessor()
    {
        await RegisterAndShowAsync("old");
        Assert.NotNull((await JoinAsync("new", isStorage: false)).Node);
    }

    [Theory]
    [InlineData(1u, true)]
    [InlineData(FeatureLevels.Lowest, false)]
    public async Task A_node_joins_below_the_lowest_level_only_while_the_cluster_holds_one(uint held, bool joins)
    {
        _view.Advance(Catalogs.Of(1, [new NodeDefinition(Catalogs.Node(9)) { Level = held }]));
        JoinResponse response = await JoinAsync("new", level: 1);
        Assert.Equal((joins, !joins), (response.Node is not null, response.Refusal.Contains("is older than")));
    }

    private static ByteString IncarnationOf(string name) => ByteString.CopyFromUtf8(name.PadRight(16));

    private async Task RegisterAndShowAsync(string name)
    {
        _view.Advance(Catalogs.Of(1));
        _view.Advance(Catalogs.Of(2, [(await JoinAsync(name)).Node]));
    }

    private Task<JoinResponse> JoinAsync(string name, bool isStorage = true, uint level = FeatureLevels.Lowest)
    {
        NodeDefinition node =
            new() { Zone = "a", NodeAddress = Address, Incarnation = IncarnationOf(name), Storage = isStorage };
        node.Level = level;
        return new NodeAdmission(_view, _leader, _ => _responder).AdmitAsync(
            new JoinRequest { Region = "us-east-1", Account = "000000000000", Node = node },
            TestContext.Current.CancellationToken);
    }

    /// <summary>Applies the catalog's rule. Its edit is never committed, and reads its own writes.</summary>
    private sealed class Leader : IPartitionChannel
    {
        private readonly CatalogEdit _edit = new(static _ => null);

        public NodeDefinition Active => _edit.ReadNodes().Single(static node => node.State == NodeState.Active);

        public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            Outcome<NodeDefinition> outcome =
                NodeRules.RegisterNode(_edit, ((CatalogRequest)request).RegisterNode, DateTimeOffset.UnixEpoch);
            return new(outcome.Error is { } error
                ? request.Refused(new RequestError { Fate = RequestFate.Refused, Type = error.Type })
                : new CatalogResponse { Node = outcome.Value });
        }
    }

    /// <summary>The process at the address; there is none while it has no incarnation.</summary>
    private sealed class Responder : IClusterPeer
    {
        public ByteString? Incarnation { get; set; }

        public Task<HelloResponse> HelloAsync(CancellationToken token)
            => Task.FromResult(new HelloResponse { Incarnation = Incarnation ?? throw new IOException("refused") });

        public Task<HelloResponse> IdentifyAsync(CancellationToken token) => throw new NotSupportedException();

        public Task<Greeting> MeetAsync(Greeting own, CancellationToken token) => throw new NotSupportedException();

        public Task<NodeStatus> StatusAsync(Guid cluster, CancellationToken token) => throw new NotSupportedException();

        public Task<TransferResponse> TransferLeadershipAsync(
            Guid cluster, uint group, ulong replica, CancellationToken token)
            => throw new NotSupportedException();

        public IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(Guid cluster, CancellationToken token)
            => throw new NotSupportedException();
    }
}
