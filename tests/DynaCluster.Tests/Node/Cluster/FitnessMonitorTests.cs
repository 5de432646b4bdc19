using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Tests.Node.Control;

namespace DynaCluster.Tests.Node.Cluster;

/// <summary>A node whose clock is off or whose disk is nearly full, between two others on real ports.</summary>
public sealed class FitnessMonitorTests : IAsyncLifetime
{
    private readonly ClusterClients _clients = ServedMember.PatientClients();
    private readonly TaskCompletionSource _handedOver = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _late = new(TimeSpan.FromSeconds(30), TimeProvider.System);
    private readonly SetTime _time = new();
    private readonly List<ServedMember> _others = [];
    private readonly SimulatedSpace _space = new();

    public async ValueTask InitializeAsync()
    {
        _others.Add(await ServedMember.OpenAsync(node: 1));
        _others.Add(await ServedMember.OpenAsync(node: 2));
        NodeDefinition[] nodes = [Catalogs.Node(1), Catalogs.Node(2), Catalogs.Node(3)];
        (nodes[0].NodeAddress, nodes[1].NodeAddress) = (_others[0].Address, _others[1].Address);
        _others[0].Show(Catalogs.Of(1, nodes));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ServedMember other in _others)
        {
            await other.DisposeAsync();
        }

        _clients.Dispose();
        _late.Dispose();
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task A_node_hears_whether_it_is_the_one_that_another_does_not_reach(ulong node, bool isUnreached)
    {
        await using FitnessMonitor watch = Watch();
        Assert.True(watch.IsUnreached, "before anybody was asked");
        _others[1].Unreached.Add(node);
        await watch.PollAsync();
        Assert.Equal(isUnreached, watch.IsUnreached);
    }

    [Fact]
    public async Task A_clock_that_is_behind_those_of_the_others_is_wrong_until_it_is_set()
    {
        await using FitnessMonitor watch = Watch();
        _time.Skew = TimeSpan.FromSeconds(-100);
        await watch.PollAsync();
        ClockState before = watch.Clock;
        _time.Skew = TimeSpan.Zero;
        await watch.PollAsync();
        Assert.True(before.IsOff && before.Ahead.TotalSeconds is < -98 and >= -101 && !watch.Clock.IsOff);
    }

    [Fact]
    public async Task A_node_whose_clock_is_wrong_hands_its_leaderships_over()
    {
        await using FitnessMonitor watch = Watch();
        _time.Skew = TimeSpan.FromSeconds(100);
        watch.Start();
        await _handedOver.Task.WaitAsync(_late.Token);
    }

    [Fact]
    public async Task A_node_whose_disk_is_nearly_full_hands_its_leaderships_over()
    {
        await using FitnessMonitor watch = Watch();
        _space.SetNearlyFull(true);
        watch.Start();
        await _handedOver.Task.WaitAsync(_late.Token);
    }

    [Fact]
    public async Task When_all_disks_are_nearly_full_all_nodes_lead_on()
    {
        await using FitnessMonitor watch = Watch();
        _space.SetNearlyFull(true);
        _others.ForEach(static other => other.Space.SetNearlyFull(true));
        await watch.PollAsync();
        Assert.True(watch.MayLead);
    }

    [Fact]
    public async Task HazardR09_A_leader_learns_that_the_disk_of_one_of_its_followers_is_low()
    {
        _others[0].Show(Catalogs.Of(
            2, [.. _others[0].View.Current.Nodes.Values], Catalogs.Placement(1, (11, 1), (12, 2), (13, 3))));
        await using FitnessMonitor watch = Watch();
        _others[1].Space.SetLow(true);
        await watch.PollAsync();
        Assert.True(watch.Disks.IsLowOnQuorum(new(11, 12)));
        Assert.False(watch.Disks.IsLowOnQuorum(new(11, 12, 13)));
        _others[1].Space.SetLow(false);
        await watch.PollAsync();
        Assert.False(watch.Disks.IsLowOnQuorum(new(11, 12)));
    }

    [Fact]
    public async Task A_clock_that_is_corrected_during_a_poll_is_not_corrected_twice()
    {
        _others[0].Show(Catalogs.Of(
            2, [.. _others[0].View.Current.Nodes.Values], Catalogs.Placement(1, (11, 1), (12, 2), (13, 3))));
        _time.Skew = TimeSpan.FromDays(-2);
        await using FitnessMonitor watch = Watch();
        await watch.PollAsync();
        _others[1].OnHello = () => _time.Skew = TimeSpan.Zero;
        await watch.PollAsync();
        DateTimeOffset used = new GroupClock(Member.Clock, static () => false).GetUtcNow();
        Assert.InRange((used - TimeProvider.System.GetUtcNow()).TotalHours, -1, 1);
    }

    private MemberContext Member => field ??=
        new StubEnvironment(_clients.To) { Space = _space }.Member(Catalogs.Node(3), _others[0].View, _time);

    private FitnessMonitor Watch() => new(
        Member,
        _ =>
        {
            _handedOver.TrySetResult();
            return Task.CompletedTask;
        });

    private sealed class SetTime : TimeProvider
    {
        public TimeSpan Skew { get; set; }

        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Skew;
    }
}
