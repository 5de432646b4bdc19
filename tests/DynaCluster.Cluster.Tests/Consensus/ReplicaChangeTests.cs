using DynaCluster.Cluster.Tests.Hosts;
using DynaCluster.CrashHost.Nodes;
using DynaCluster.Simulation.Workloads;

namespace DynaCluster.Cluster.Tests.Consensus;

/// <summary>Three processes whose replicas change under load: growth, replacement, and voters that were away.</summary>
public sealed class ReplicaChangeTests
{
    private const int Keys = 16;
    private const int Readers = 2;

    /// <summary>A learner that stands still is still added soon after: it may miss ten times as much.</summary>
    private const int LagMax = 100;

    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(3);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>That the driver may die between the additions is shown where processes end at chosen points.</summary>
    [Fact(Explicit = true)]
    public async Task Hazard13_A_group_grows_from_one_voter_to_three_as_soon_as_both_others_answer()
    {
        await using HostTrio trio = new() { Voters = 1 };
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        CounterClients clients = new(await trio.CreateTableAsync("counters"), door, Keys);
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Readers, stop.Token);
        await trio.WaitForWriteAsync(clients);
        foreach (int learner in new[] { 2, 3 })
        {
            await trio.WaitForStatusAsync(learner, "catches up", static status =>
                status.StartsWith("learner", StringComparison.Ordinal) && HostTrio.NumberIn(status, "applied") > 0
                    && HostTrio.NumberIn(status, "lag") < LagMax);
        }

        await trio.Process(2).PauseAsync(); // as a voter it would hold up every write
        await trio.ControlAsync(1, $"want {HostTrio.Group} 1 2 3");
        await trio.WaitForWriteAsync(clients);
        await trio.WaitForVotersAsync(1, "1");
        trio.Process(2).Continue();
        await trio.WaitForVotersAsync(1, "1 2 3");
        await trio.WaitForWriteAsync(clients);
        await trio.WaitUntilLevelAsync(2);
        await trio.WaitUntilLevelAsync(3);
        await trio.KillAsync(1);
        await trio.WaitForWriteAsync(clients); // two of three go on
        await EndAsync(clients, load, stop);
    }

    [Fact(Explicit = true)]
    public async Task Hazard04_An_emptied_disk_is_no_voter_under_its_old_id_and_comes_back_as_a_new_replica()
    {
        await using HostTrio trio = new();
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        CounterClients clients = new(await trio.CreateTableAsync("counters"), door, Keys);
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Readers, stop.Token);
        await trio.WaitForWriteAsync(clients);
        int leader = await trio.LeaderAsync();
        int emptied = HostTrio.All.First(node => node != leader);
        await trio.KillAsync(emptied);
        Directory.Delete(trio.FolderOf(emptied), recursive: true);
        trio.Joining.Add(emptied);
        await trio.StartAsync(emptied, failPoint: null);
        await trio.WaitForWriteAsync(clients);

        await trio.KillAsync(leader); // of the voters one is left, and one that is nobody any more
        Task<TimeSpan> writing = clients.WaitForWriteAsync();
        Task first = await Task.WhenAny(writing, Task.Delay(s_silence, TimeProvider.System, Token));
        Assert.NotSame(writing, first);
        await trio.StartAsync(leader, failPoint: null);
        await writing;

        foreach (uint group in new[] { 0u, HostTrio.Group })
        {
            await trio.TellAsync(HostTrio.All, $"open-learner {group} {emptied} {100 + group}");
            await trio.TellAsync(HostTrio.All, $"want {group} 1 2 3");
            string voters = string.Join(',', HostTrio.All.Where(node => node != emptied)
                .Select(node => HostNode.ReplicaOf(group, node, HostTrio.Count)).Append(100 + group));
            await trio.WaitForStatusAsync(
                emptied, $"the voters {voters}",
                status => status.EndsWith($"voters={voters}", StringComparison.Ordinal), group);
        }

        await trio.WaitUntilLevelAsync(emptied);
        await trio.KillAsync(HostTrio.All.First(node => node != leader && node != emptied));
        await trio.WaitForWriteAsync(clients); // with its vote
        await EndAsync(clients, load, stop);
    }

    [Fact(Explicit = true)]
    public async Task A_voter_that_was_away_too_long_comes_back_by_a_snapshot_by_itself_though_it_is_killed_over_it()
    {
        // The rows compress to a snapshot of about 1 MB, whose transfer must last until the test has killed the node.
        await using HostTrio trio = new() { SnapshotBytesPerSecond = 128 * 1024 };
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        RowTable table = await trio.CreateTableAsync("counters");
        CounterClients clients = new(table, door, Keys);
        int leader = await trio.LeaderAsync();
        int away = HostTrio.All.First(node => node != leader);
        await trio.LeaveBehindAsync(away, table);
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Readers, stop.Token);
        await trio.StartAsync(away, failPoint: null);
        for (int kills = 0; kills < 2; kills++)
        {
            await trio.WaitForStatusAsync(
                away, "fetches a state", static status => HostTrio.NumberIn(status, "fetched") > 0);
            await trio.KillAsync(away);
            await trio.StartAsync(away, failPoint: null);
        }

        await trio.WaitForStatusAsync(
            away, "has a new state", static status => HostTrio.NumberIn(status, "replacements") == 1);
        await trio.WaitUntilLevelAsync(away);
        await trio.KillAsync(HostTrio.All.First(node => node != leader && node != away));
        await trio.WaitForWriteAsync(clients); // with its vote
        await EndAsync(clients, load, stop);
    }

    private static async Task EndAsync(CounterClients clients, Task load, CancellationTokenSource stop)
    {
        await stop.CancelAsync();
        await load;
        await clients.CheckAllAsync();
        Assert.Empty(clients.Faults);
        Assert.True(clients.Acknowledged > Keys, $"only {clients.Acknowledged} writes were acknowledged");
        TestContext.Current.TestOutputHelper?.WriteLine(clients.Summary);
    }
}
