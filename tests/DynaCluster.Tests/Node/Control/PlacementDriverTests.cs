using DynaCluster.Model;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Node.Cluster;

namespace DynaCluster.Tests.Node.Control;

/// <summary>What the node that leads the catalog asks of it, by what one node on a real port says of itself.</summary>
public sealed class PlacementDriverTests : IAsyncLifetime
{
    private readonly TaskCompletionSource<CatalogRequest> _asked = new();
    private readonly ClusterClients _clients = ServedMember.PatientClients();
    private readonly CancellationTokenSource _late = new(TimeSpan.FromSeconds(30), TimeProvider.System);
    private ServedMember? _member;

    private ServedMember Member => _member!; // opened before each test

    public async ValueTask InitializeAsync()
    {
        _member = await ServedMember.OpenAsync();
        Member.Groups.OnCatalog = request =>
        {
            _asked.TrySetResult(request);
            return new CatalogResponse();
        };
    }

    public async ValueTask DisposeAsync()
    {
        await Member.DisposeAsync();
        _clients.Dispose();
        _late.Dispose();
    }

    [Fact]
    public async Task A_group_in_three_zones_with_one_replica_is_placed_on_three_nodes()
    {
        Member.Show(Catalogs.Of(1, Nodes(), Catalogs.Placement(0, (1, 1))));
        CatalogRequest asked = await DriveAsync();
        Assert.Equal([1UL, 2UL, 3UL], asked.PlaceGroup.Nodes);
    }

    [Fact]
    public async Task A_group_whose_voters_are_the_wanted_ones_forgets_those_that_leave()
    {
        ShowLeaving([1, 2, 3], [1, 2, 3]);
        Assert.Equal(CatalogRequest.ChangeOneofCase.SettleGroup, (await DriveAsync()).ChangeCase);
    }

    [Fact]
    public Task A_group_in_which_a_leaving_replica_still_votes_does_not()
        => AssertNotAskedAsync([1, 2, 3, 4], [1, 2, 3, 4]);

    [Fact]
    public Task Hazard12_A_removal_that_only_the_leaders_log_holds_is_none_yet()
        => AssertNotAskedAsync([1, 2, 3], [1, 2, 3, 4]);

    [Fact]
    public Task A_removal_that_the_leader_has_not_committed_is_none_yet()
        => AssertNotAskedAsync([1, 2, 3], [1, 2, 3], isCommitted: false);

    [Fact]
    public async Task HazardU14_A_node_gets_a_leadership_only_when_it_is_ready()
    {
        await using ServedMember other = await ServedMember.OpenAsync(node: 2);
        NodeDefinition[] nodes = Nodes()[..2];
        nodes[1].NodeAddress = other.Address;
        Member.Show(
            Catalogs.Of(1, nodes, Catalogs.Placement(0, (1, 1), (2, 2)), Catalogs.Placement(1, (3, 1), (4, 2))));
        Member.Status = StatusOf(1, ReplicaRole.Leader);
        other.Status = StatusOf(2, ReplicaRole.Follower);
        other.Status.NotReady = true;
        await StepAsync();
        Assert.Empty(Member.Successors);

        other.Status.NotReady = false;
        await StepAsync();
        Assert.NotEmpty(Member.Successors);

        static NodeStatus StatusOf(ulong node, ReplicaRole role) => new()
        {
            Node = node,
            Replicas =
            {
                new ReplicaState { Group = 0, Replica = node, Role = role, Voters = { 1, 2 } },
                new ReplicaState { Group = 1, Replica = node + 2, Role = role, Voters = { 3, 4 } },
            },
        };
    }

    [Theory]
    [InlineData(10, 100)]
    [InlineData(100, 10)]
    public void HazardE33_A_larger_cluster_is_asked_less_often(int nodes, int expected)
    {
        Member.Show(Catalogs.Of(1, [.. Enumerable.Range(1, nodes).Select(static id => Catalogs.Node((ulong)id))]));
        (SimulatedWorld world, int rounds) = (new(1), 0);
        world.Run(async () =>
        {
            await using PlacementDriver driver = NewDriver(() => ++rounds < 0, world.Time);
            driver.Start();
            await Task.Delay(99.5 * Limits.PlacementPause, world.Time); // virtual: the rounds are counted
        });
        Assert.Equal(expected, rounds);
    }

    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, 30)]
    public void A_calm_cluster_is_polled_less_often(bool hasTrouble, int expected)
    {
        Member.Show(Catalogs.Of(1, [Catalogs.Node(1)], Catalogs.Placement(0, (1, 1))));
        Member.Status = new NodeStatus { Node = 1, NotReady = hasTrouble };
        (SimulatedWorld world, int rounds) = (new(1), 0);
        world.Run(async () =>
        {
            await using PlacementDriver driver = NewDriver(() => ++rounds > 0, world.Time);
            driver.Start();
            await Task.Delay(30.5 * Limits.PlacementPause, world.Time); // virtual: the rounds are counted
            rounds = 0;
            await Task.Delay(30 * Limits.PlacementPause, world.Time);
        });
        Assert.Equal(expected, rounds);
    }

    private async Task AssertNotAskedAsync(ulong[] leaders, ulong[] followers, bool isCommitted = true)
    {
        ShowLeaving(leaders, followers);
        Member.Status.Replicas[0].HasUncommittedVoters = !isCommitted;
        await StepAsync();
        Assert.False(_asked.Task.IsCompleted);
    }

    private async Task StepAsync()
    {
        int looks = 0;
        TaskCompletionSource second = new();
        await DriveAsync(
            () =>
            {
                if (++looks == 2)
                {
                    second.TrySetResult(); // the first step has ended
                }

                return true;
            },
            second.Task);
    }

    private NodeDefinition[] Nodes()
    {
        NodeDefinition[] nodes = [Catalogs.Node(1), Catalogs.Node(2), Catalogs.Node(3)];
        nodes[0].NodeAddress = Member.Address;
        return nodes;
    }

    /// <param name="leaders">Who votes by the leader's log.</param>
    /// <param name="followers">Who votes by a follower's.</param>
    private void ShowLeaving(ulong[] leaders, ulong[] followers)
    {
        GroupPlacement placement = Catalogs.Placement(0, (1, 1), (2, 2), (3, 3), (4, 4));
        placement.Replicas[3].Leaving = true;
        Member.Show(Catalogs.Of(1, [.. Nodes(), Catalogs.Node(4, NodeState.Removed)], placement));
        ReplicaState leader = new() { Group = 0, Replica = 1, Role = ReplicaRole.Leader };
        leader.Voters.Add(leaders);
        ReplicaState follower = new() { Group = 0, Replica = 2, Role = ReplicaRole.Follower };
        follower.Voters.Add(followers);
        Member.Status = new NodeStatus { Node = 1, Replicas = { leader, follower } };
    }

    private async Task<CatalogRequest> DriveAsync()
    {
        await DriveAsync(static () => true, _asked.Task);
        return await _asked.Task;
    }

    private async Task DriveAsync(Func<bool> isLed, Task until)
    {
        await using PlacementDriver driver = NewDriver(isLed, TimeProvider.System);
        driver.Start();
        await until.WaitAsync(_late.Token);
    }

    private PlacementDriver NewDriver(Func<bool> isLed, TimeProvider time) => new(
        new StubEnvironment(_clients.To).Member(Catalogs.Node(1), Member.View, time),
        ScriptedView.Of(Member.View) with { Leading = _ => isLed() }, Member.Groups, () => Member.Status);
}
