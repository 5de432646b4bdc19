using DynaCluster.Cli;
using DynaCluster.Cli.Commands;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using DynaCluster.Tests.Cli.Views;
using Microsoft.Extensions.Time.Testing;
using Spectre.Console;

namespace DynaCluster.Tests.Cli.Commands;

/// <summary>How dyna follows a task or a new node through a series of statuses.</summary>
public sealed class ClusterWatchTests : IDisposable
{
    private readonly StringWriter _output = new();
    private readonly CliContext _context;

    public ClusterWatchTests() => _context = new CliContext(
        AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(_output) }), _output, new NoPauses());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string[] Lines => _output.ToString().TrimEnd().Split(Environment.NewLine);

    public void Dispose() => _output.Dispose();

    [Fact]
    public async Task A_task_is_followed_through_an_outage_and_an_outdated_node()
    {
        ClusterStatusResponse done = Drain(0, ClusterTaskState.Done);
        Assert.Equal(0, await FollowAsync(Drain(2, note: "no room"), Drain(1), Drain(1), null, Drain(2), done));
        Assert.Equal(
            [
                "Task 7 (drain node 3): 2 of 2 replicas left (2 GB); waiting: no room.",
                "Task 7 (drain node 3): 1 of 2 replicas left (1 GB).",
                "Cannot read the cluster's status. Retrying.",
                "Task 7 (drain node 3): done.",
            ],
            Lines);
    }

    [Fact]
    public async Task A_cancelled_task_fails_with_its_reason()
    {
        Assert.Equal(1, await FollowAsync(Drain(0, ClusterTaskState.Cancelled, "the node was removed")));
        Assert.Equal("Task 7 (drain node 3): cancelled: the node was removed.", Lines[^1]);
    }

    [Fact]
    public async Task A_lasting_outage_ends_the_wait()
        => await Assert.ThrowsAsync<CliException>(() => FollowAsync(Drain(2), null));

    [Fact]
    public async Task A_new_node_is_followed_until_it_has_its_replicas()
    {
        ClusterStatusResponse copying = StatusBed.Cluster();
        copying.Groups[0].Replicas[2].Voter = false;
        ClusterWatch watch = Watch([.. Enumerable.Repeat(copying, 100), StatusBed.Cluster()]);
        await new AddNodeCommand(_context).FollowAsync(watch, null, Token);
        Assert.Contains("Node 3 has 0 replicas; receiving group 2.", Lines);
        Assert.Equal("Node 3 is in service with 1 replica, and no replica is moving.", Lines[^1]);
    }

    [Fact]
    public async Task A_node_of_another_zone_is_not_the_awaited_one() => await Assert.ThrowsAsync<CliException>(
        () => new AddNodeCommand(_context).FollowAsync(Watch([StatusBed.Cluster()]), "zone-1", Token));

    private static ClusterStatusResponse Drain(uint left, ClusterTaskState state = default, string note = "")
    {
        ClusterTask task =
            new() { Id = 7, Kind = ClusterTaskKind.Drain, Node = 3, Replicas = 2, State = state, Note = note };
        TaskReport report = new() { Task = task, ReplicasLeft = left, BytesLeft = left * 1_000_000_000L };
        return new ClusterStatusResponse { CatalogRevision = 10 - left, Tasks = { report } };
    }

    private Task<int> FollowAsync(params ClusterStatusResponse?[] statuses)
        => new TaskCommands(_context).FollowAsync(Watch(statuses), 7, Token);

    /// <param name="statuses">Null is an outage. The last one repeats.</param>
    private ClusterWatch Watch(ClusterStatusResponse?[] statuses)
    {
        int polls = 0;
        return new ClusterWatch(_context, StatusBed.Cluster(nodes: 2), (_, _) => Task.FromResult(
            statuses[Math.Min(polls++, statuses.Length - 1)] ?? throw new AdminException("No response.")));
    }

    /// <summary>A clock that skips to the end of every pause.</summary>
    private sealed class NoPauses : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }
}
