using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Control;
using DynaCluster.Node.Runs;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Control;
using DynaCluster.Tests.Placement.Runs;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Runs;

/// <summary>Node 1 of three, whose first run has reached the count 10. The test scripts the other nodes' greetings.
/// </summary>
public sealed class RunGuardTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ComponentStack _tasks = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly Dictionary<string, Greeting> _responses = [];
    private readonly Dictionary<string, Greeting> _lastGreetings = [];
    private readonly StoredRuns _disk = new() { Own = RunsOf(1, (1, 10)), Others = { RunsOf(2, (2, 10)) } };
    private readonly NodeDefinition _self = Node(1);
    private NodeState _stateOfThird = NodeState.Active;
    private RunLedger _ledger = null!;
    private StubEnvironment _node = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static RunHistory ThisRun => RunsOf(1, (1, 10), (100, 1));

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _tasks.DisposeAsync();
        _ending.Dispose();
    }

    [Fact]
    public async Task HazardX2_Neither_a_caller_nor_a_removed_node_can_accuse_this_one()
    {
        _stateOfThird = NodeState.Removed;
        _responses["node3:1"] = From(3, RunsOf(1, (1, 99)));
        RunGuard guard = Start();
        guard.Exchange.Respond(From(2, RunsOf(1, (1, 10), (100, 99))));
        await guard.ConfirmAsync(acceptsLoss: false, Token); // holds another round
        Assert.Equal((null, 0), (guard.Doubt, _node.Restarts));
        Assert.Null(guard.Exchange.Accept(From(2).Run));

        _responses["node2:1"] = From(2, RunsOf(1, (1, 99)));
        await guard.ConfirmAsync(acceptsLoss: false, Token);
        Assert.Equal((DoubtKind.RolledBack, 1), (guard.Doubt?.Kind, _node.Restarts));
    }

    [Fact]
    public async Task HazardX3_A_node_that_follows_another_run_record_of_a_third_loses_its_calls()
    {
        Greeting follower = _responses["node3:1"] = From(3);
        RunGuard guard = Start();
        guard.Exchange.Respond(From(3, ThisRun));
        CancellationToken call = guard.Exchange.Accept(follower.Run)!.Value;

        follower.Histories.Add(RunsOf(2, (2, 5), (9, 1)));
        await guard.ConfirmAsync(acceptsLoss: false, Token);
        Assert.True(call.IsCancellationRequested);
        Assert.Null(guard.Exchange.Accept(follower.Run));
        Assert.Equal((DoubtKind.Conflict, 0), (guard.Doubt?.Kind, _node.Restarts));
        Assert.Equal(follower.Histories[^1], Assert.Single(guard.Exchange.Respond(From(2)).Disputed));
    }

    [Fact]
    public async Task HazardX20_A_stray_call_does_not_hold_an_established_cluster()
    {
        RunGuard guard = Start();

        guard.Exchange.Respond(new Greeting(From(2, ThisRun)) { ClusterId = "another" });

        await guard.ConfirmAsync(acceptsLoss: false, Token);
        Assert.Equal((null, null, 0), (_ledger.Current.FormerPeer, guard.Doubt, _node.Restarts));
    }

    [Fact]
    public void HazardX3_A_meeting_expires()
    {
        RunGuard guard = Start();
        guard.Exchange.Respond(From(3, ThisRun));
        Assert.NotNull(guard.Exchange.Accept(From(3).Run));
        _time.Advance(3 * Limits.MeetingDuration);
        Assert.Null(guard.Exchange.Accept(From(3).Run));
    }

    [Fact]
    public void HazardX3_A_node_may_call_only_after_it_has_recorded_this_run()
    {
        RunGuard guard = Start();
        Greeting[] unaware = [From(3), From(3, RunsOf(1, (1, 10)))];
        Array.ForEach(unaware, greeting => guard.Exchange.Respond(greeting));
        Assert.Null(guard.Exchange.Accept(From(3).Run));

        guard.Exchange.Respond(From(3, ThisRun));
        guard.Exchange.Respond(unaware[0]); // a delayed greeting takes nothing back
        Assert.NotNull(guard.Exchange.Accept(From(3).Run));
    }

    [Fact]
    public async Task HazardX3_A_node_that_was_away_may_call_only_after_it_has_caught_up_with_this_run_record()
    {
        RunGuard guard = Start();
        await _ledger.SaveAsync();
        await guard.Exchange.MeetAsync([], Token);
        await guard.Exchange.MeetAsync([], Token);
        guard.Exchange.Respond(From(3, ThisRun));
        Assert.Null(guard.Exchange.Accept(From(3).Run));

        guard.Exchange.Respond(From(3, _ledger.Current.Own));
        Assert.NotNull(guard.Exchange.Accept(From(3).Run));
    }

    [Fact]
    public void A_starting_node_tells_a_peer_at_once_that_it_has_recorded_its_run()
    {
        _responses["node3:1"] = From(3);
        Start();
        Assert.Contains(From(3).Histories[0], _lastGreetings["node3:1"].Histories);
    }

    [Fact]
    public async Task HazardX14_A_peer_that_was_absent_does_not_hold_a_confirmed_node_again()
    {
        _responses["node2:1"] = From(2, RunsOf(1, (1, 20)));
        RunGuard guard = Start();
        Assert.Contains("--accept-loss", (await guard.ConfirmAsync(acceptsLoss: false, Token)).Refusal);
        Assert.Equal("", (await guard.ConfirmAsync(acceptsLoss: true, Token)).Remaining);

        _responses["node3:1"] = From(3, RunsOf(1, (1, 30), (5, 1)));
        await guard.ConfirmAsync(acceptsLoss: false, Token);
        Assert.NotEqual(true, guard.Doubt?.Holds);
    }

    [Fact]
    public async Task A_loss_is_not_accepted_if_the_accusers_are_the_majority()
    {
        (_responses["node2:1"], _responses["node3:1"]) = (From(2, RunsOf(1, (1, 20))), From(3, RunsOf(1, (1, 20))));
        Assert.Contains("no majority", (await Start().ConfirmAsync(acceptsLoss: true, Token)).Refusal);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void An_older_copy_is_deleted_only_if_no_loss_has_been_accepted(uint era, bool deletes)
    {
        foreach (ulong node in (ulong[])[2, 3])
        {
            Greeting peer = _responses[$"node{node}:1"] = From(node, RunsOf(1, (1, 20)));
            peer.Histories[0].Era = era;
            ReplicaState voter = new() { Replica = node, Voters = { 1, 2, 3 } };
            peer.Coverage = new() { NeededGroups = { 0 }, FreshVoters = { voter } };
        }

        Start();
        Assert.Equal(deletes, _node.Rebuild?.Deletes);
    }

    [Theory]
    [InlineData(8, true, false, false)]
    [InlineData(7, true, false, true)]
    [InlineData(7, false, false, false)]
    [InlineData(7, true, true, false)]
    public void A_peer_that_knows_an_early_count_vouches_for_a_move_only_with_a_quorum_or_after_a_clean_stop(
        ulong recorded, bool wasInterrupted, bool hasQuorum, bool isHeld)
    {
        (_self.NodeAddress, _disk.IsRunning) = ("elsewhere:1", wasInterrupted);
        _responses["node2:1"] = From(2, RunsOf(1, (1, recorded)));
        _responses["node2:1"].Coverage = hasQuorum ? new() { FreshVoters = { new ReplicaState() } } : null;
        Assert.Equal(isHeld ? DoubtKind.Moved : null, Start().Doubt?.Kind);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public async Task HazardX18_Only_the_periodic_saves_tell_how_much_a_peer_has_missed(int ticks, bool isHeld)
    {
        RunLedger original = new(_disk.Clone(), run: 1, static _ => Task.CompletedTask);
        original.BeginCounting(RunsOf(1));
        for (int save = 0; save < 100; save++)
        {
            await (save < ticks ? original.TickAsync() : original.SaveAsync());
        }

        (_self.NodeAddress, _disk.IsRunning, _disk.Own) = ("elsewhere:1", true, original.Current.Own);
        _responses["node2:1"] = From(2, RunsOf(1, (1, 10)));

        Assert.Equal(110ul, _disk.Own.Runs[^1].Count);
        Assert.Equal(isHeld ? DoubtKind.Moved : null, Start().Doubt?.Kind);
    }

    private static NodeDefinition Node(ulong id) => new()
    {
        Id = id,
        Incarnation = ByteString.CopyFrom((byte)id),
        NodeAddress = $"node{id}:1",
        Storage = true,
        State = NodeState.Active,
    };

    private static RunHistory RunsOf(ulong node, params (ulong Id, ulong Count)[] runs)
        => new(RunRecordsTests.Of(runs))
        {
            Node = node,
            Incarnation = Node(node).Incarnation,
            Address = $"node{node}:1",
        };

    private static Greeting From(ulong node, params RunHistory[] recorded) => new()
    {
        ClusterId = Guid.Empty.ToString(),
        Node = node,
        Incarnation = Node(node).Incarnation,
        Address = Node(node).NodeAddress,
        Run = node,
        IsAdmitted = true,
        Histories = { RunsOf(node, (node, 10)), recorded },
    };

    /// <summary>Every call completes at once, so the first round is over when this returns.</summary>
    private RunGuard Start()
    {
        CatalogView catalog = new();
        NodeDefinition[] nodes = [Node(1), Node(2), new(Node(3)) { State = _stateOfThird }];
        GroupPlacement group = new()
        {
            Replicas =
            {
                from node in nodes
                where node.State == NodeState.Active
                select new PlacedReplica { Node = node.Id, Replica = node.Id },
            },
        };
        ClusterDefinition cluster = new() { Groups = { new GroupRange { Group = 1 } } };
        catalog.Advance(CatalogCopies.Apply(
            new() { Whole = true, Revision = 1, Cluster = cluster, Nodes = { nodes }, Placements = { group } },
            CatalogSnapshot.Empty));
        RunGuard? guard = null;
        _ledger = new(_disk, 100, static _ => Task.CompletedTask);
        _node = new StubEnvironment(address => new ScriptedPeer(own =>
        {
            _lastGreetings[address] = own;
            return address == _self.NodeAddress
                ? guard!.Exchange.Respond(own)
                : _responses.GetValueOrDefault(address)?.Clone() ?? throw new IOException("refused");
        }));
        guard = new RunGuard(
            _node.Member(_self, catalog, _time) with { Cluster = Guid.Empty, Ledger = _ledger, Components = _tasks },
            static () => []);
        _ = guard.AdmitAsync(_ending.Token);
        return guard;
    }

    private sealed class ScriptedPeer(Func<Greeting, Greeting> respond) : IClusterPeer
    {
        public Task<Greeting> MeetAsync(Greeting own, CancellationToken token) => Task.FromResult(respond(own));

        public Task<HelloResponse> IdentifyAsync(CancellationToken token) => throw new IOException("refused");

        public Task<HelloResponse> HelloAsync(CancellationToken token) => throw new NotSupportedException();

        public Task<NodeStatus> StatusAsync(Guid cluster, CancellationToken token) => throw new NotSupportedException();

        public Task<TransferResponse> TransferLeadershipAsync(
            Guid cluster, uint group, ulong replica, CancellationToken token)
            => throw new NotSupportedException();

        public IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(Guid cluster, CancellationToken token)
            => throw new NotSupportedException();
    }
}
