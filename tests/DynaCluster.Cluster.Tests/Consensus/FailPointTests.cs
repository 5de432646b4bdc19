using System.Globalization;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Hosts;
using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Logs;
using DynaCluster.CrashHost.Wire;
using DynaCluster.Linearizability.Checks;
using DynaCluster.Model.Log;

namespace DynaCluster.Cluster.Tests.Consensus;

/// <summary>Nodes that kill or stop themselves at chosen points; they need a build with -p:Mutations=true: ./dev
/// test failpoints.</summary>
[Trait("Suite", "failpoints")]
[Collection<ExclusiveCollection>] // a leader that waits too long for a new voter never reaches its fail point
public sealed class FailPointTests
{
    private const int Keys = 16;
    private const int Readers = 2;
    private const int Rounds = 3;
    private const int ReachedMax = 150;
    private const int ItemKeys = 5;
    private const int Clients = 8;
    private const int WritesAfter = 60;

    /// <summary>Longer than the longest patience of a follower.</summary>
    private static readonly TimeSpan s_stopped = TimeSpan.FromSeconds(1);

    [Theory(Explicit = true)]
    [InlineData(FailPoint.AppendedBeforeSync, ReachedMax)]
    [InlineData(FailPoint.SyncedBeforeTold, ReachedMax)]
    [InlineData(FailPoint.FollowerDurableBeforeAcknowledge, ReachedMax)]
    [InlineData(FailPoint.CommittedBeforeApplied, ReachedMax)]
    [InlineData(FailPoint.BallotDurableBeforeReply, 1)]
    [InlineData(FailPoint.ElectedBeforeFirstEntry, 1)]
    public async Task Nothing_acknowledged_is_lost_when_nodes_kill_themselves_at(FailPoint point, int reachedMax)
    {
        Random random = new((int)point);
        await using HostTrio trio = new();
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        CounterClients clients = new(await trio.CreateTableAsync("counters"), door, Keys);
        for (int round = 0; round < Rounds; round++)
        {
            await WriteAWhileAsync(clients);
            await trio.KillAsync(HostTrio.All);
            using CancellationTokenSource stop = new();
            Task load = clients.RunAsync(Readers, stop.Token);
            await Task.WhenAll(HostTrio.All.Select(node => trio.LaunchAsync(
                node, string.Create(CultureInfo.InvariantCulture, $"{point}:kill:{1 + random.Next(reachedMax)}"))));
            int[] dead = await FirstTwoAsync(trio, point);
            await trio.KillAsync(HostTrio.All);
            await stop.CancelAsync();
            await load;
            await trio.StartAsync(dead); // two that ended there: together they have everything acknowledged
            await clients.CheckAllAsync();
            Assert.Empty(clients.Faults);
            await trio.StartAsync(HostTrio.All.Except(dead));
        }

        Assert.True(clients.Acknowledged > Keys, $"only {clients.Acknowledged} writes were acknowledged");
        TestContext.Current.TestOutputHelper?.WriteLine($"{point}: {Rounds} rounds; {clients.Summary}");
    }

    [Theory(Explicit = true)]
    [InlineData(FailPoint.AppendedBeforeSync, ReachedMax)]
    [InlineData(FailPoint.SyncedBeforeTold, ReachedMax)]
    [InlineData(FailPoint.FollowerDurableBeforeAcknowledge, ReachedMax)]
    [InlineData(FailPoint.CommittedBeforeApplied, ReachedMax)]
    [InlineData(FailPoint.BallotDurableBeforeReply, 1)]
    [InlineData(FailPoint.ElectedBeforeFirstEntry, 1)]
    public async Task Operations_are_linearizable_when_nodes_stop_themselves_and_go_on_at(
        FailPoint point, int reachedMax)
    {
        Random random = new((int)point);
        await using HostTrio trio = new();
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        ItemClients clients = new(await trio.CreateTableAsync("items"), door, ItemKeys);
        await trio.KillAsync(HostTrio.All);
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Clients, stop.Token);
        await Task.WhenAll(HostTrio.All.Select(node => trio.LaunchAsync(
            node, string.Create(CultureInfo.InvariantCulture, $"{point}:stop:{1 + random.Next(reachedMax)}"))));
        Task[] stopping = [.. HostTrio.All.Select(node => trio.Process(node).WaitUntilStoppedAsync(stop.Token))];

        // The first stays stopped meanwhile: the others elect and write without it, and so come to the point as well.
        await trio.UntilAsync("two nodes to stop themselves", () => Task.FromResult(
            stopping.Count(static one => one.IsCompletedSuccessfully) > 1));
        await Task.Delay(s_stopped, TimeProvider.System, CancellationToken.None);
        Task[] resuming = [.. HostTrio.All.Select(node => ResumeAsync(trio, node, stopping[node - 1]))];
        long target = clients.Acknowledged + WritesAfter;
        await trio.UntilAsync("further writes", () => Task.FromResult(clients.Acknowledged >= target));
        await stop.CancelAsync();
        await load;
        await Task.WhenAll(resuming);
        CheckReport report = await clients.JudgeAsync(Clients);
        Assert.Empty(clients.Faults);
        Assert.True(report.Verdict == Verdict.Linearizable, report.ToString());
        TestContext.Current.TestOutputHelper?.WriteLine($"{point}: {clients.Describe()}");
    }

    [Fact(Explicit = true)]
    public async Task Hazard12_No_place_names_two_entries_when_a_lone_voter_dies_over_the_addition_of_a_second()
    {
        await using HostTrio trio = new() { Voters = 1 };
        await using HostDoor door = new(trio.Clients);
        await trio.LaunchAsync(2, failPoint: null);
        await trio.StartAsync(
            1, $"{FailPoint.MembershipBeforeOwnSync}:pause:1,{FailPoint.MembershipReplicatedBeforeOwnSync}:kill:1");
        await trio.StartAsync(3);
        CounterClients clients = new(await trio.CreateTableAsync("counters"), door, Keys);
        await WriteAWhileAsync(clients);
        // If the new voter does not answer at once, the leader steps down before it reaches the fail point.
        await trio.WaitUntilLevelAsync(2);
        await trio.UntilAsync("the link to the new voter", async () =>
            bool.Parse(await trio.ControlAsync(1, $"reaches {HostTrio.Group} 2")));
        await Assert.ThrowsAsync<HostLostException>(async () => Assert.Fail(
            $"The leader answered {await trio.ControlAsync(1, $"add {HostTrio.Group} 2")}"));
        await trio.Process(1).WaitForExitAsync();
        await trio.KillAsync(2, 3);
        List<LogEntry> first = Entries(trio, 1);
        List<LogEntry> second = Entries(trio, 2);
        Assert.Equal(
            (LogEntryKind.Configuration, true), (second[^1].Kind, second[^1].Index > first[^1].Index));

        await trio.StartAsync(HostTrio.All);
        await WriteAWhileAsync(clients);
        await trio.AddVoterAsync(leader: 1, added: 2);
        await WriteAWhileAsync(clients);
        Assert.Empty(clients.Faults);
        await trio.KillAsync(HostTrio.All);
        Dictionary<(long Index, long Term), LogEntry> named = [];
        foreach (LogEntry entry in first.Concat(second).Concat(Entries(trio, 1)).Concat(Entries(trio, 2)))
        {
            LogEntry known = named.GetValueOrDefault((entry.Index, entry.Term), entry);
            named[(entry.Index, entry.Term)] = entry;
            Assert.True(
                known.Kind == entry.Kind && known.Payload.Span.SequenceEqual(entry.Payload.Span),
                $"{entry.Index} of term {entry.Term} is {known.Kind} and {entry.Kind}, or of two contents");
        }
    }

    private static async Task WriteAWhileAsync(CounterClients clients)
    {
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Readers, stop.Token);
        await clients.WaitForWriteAsync();
        await stop.CancelAsync();
        await load;
    }

    /// <summary>Lets a node go on when it has stopped itself, at the latest when nobody waits for that any
    /// more.</summary>
    private static async Task ResumeAsync(HostTrio trio, int node, Task stopping)
    {
        await Task.WhenAny(stopping);
        trio.Process(node).Continue();
    }

    private static async Task<int[]> FirstTwoAsync(HostTrio trio, FailPoint point)
    {
        List<Task<int>> ending = [.. HostTrio.All.Select(async node =>
        {
            await trio.Process(node).WaitForExitAsync();
            return node;
        })];
        int[] dead = [await Next(), await Next()];
        foreach (int node in dead)
        {
            Assert.Contains($"fail point {point}", trio.Process(node).Output, StringComparison.Ordinal);
        }

        return dead;

        async Task<int> Next()
        {
            Task<int> first = await Task.WhenAny(ending);
            ending.Remove(first);
            return await first;
        }
    }

    /// <summary>The log of the data group on a node that does not run.</summary>
    private static List<LogEntry> Entries(HostTrio trio, int node)
    {
        using SegmentLogStore store = SegmentLogStore.Open(Path.Combine(trio.FolderOf(node), "raftlog"));
        LogContents contents = store.Recover(HostTrio.Group);
        List<LogEntry> entries = [];
        store.Read(HostTrio.Group, contents.First, contents.Last, int.MaxValue, entries);
        return entries;
    }
}
