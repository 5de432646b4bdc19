using System.Globalization;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Hosts;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Consensus;

/// <summary>Three nodes, each on a disk of its own whose power is cut under load. Cut means: its process stands still
/// first, so that it sends nothing more, as after a real power loss, and never runs again.</summary>
public sealed class ThreeNodePowerLossTests
{
    private const int Keys = 32;
    private const int Mebibytes = 384;
    private const int Readers = 2;

    /// <summary>How often one, two and all nodes lose their power: once in the normal run, DYNA_POWER_ROUNDS=3 in
    /// ./dev test power-loss.</summary>
    private static int Rounds => int.Parse(
        Environment.GetEnvironmentVariable("DYNA_POWER_ROUNDS") ?? "1", CultureInfo.InvariantCulture);

    [Fact(Explicit = true)]
    public Task Nothing_acknowledged_is_lost_when_one_two_and_all_nodes_lose_power() => WithDisksAsync(RunAsync);

    [Fact(Explicit = true)]
    [Trait("Suite", "failpoints")] // it checks the test above, which rarely changes
    public Task Mutant_that_acknowledges_before_the_sync_is_found() => WithDisksAsync(async disks =>
    {
        await using HostTrio trio = new(Folders(disks));
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        CounterClients clients = new(await trio.CreateTableAsync("counters"), door, Keys);
        await trio.KillAsync(HostTrio.All);
        trio.Syncs = false;
        await trio.StartAsync(HostTrio.All);
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Readers, stop.Token);
        await clients.WaitForWriteAsync();
        await CutAsync(trio, disks, HostTrio.All);
        await stop.CancelAsync();
        await load;
        await Task.WhenAll(disks.Select(static disk => disk.RestoreAsync()));
        await trio.StartAsync(HostTrio.All);
        await clients.CheckAllAsync();
        Assert.Contains(clients.Faults, static fault => fault.Contains(", possible ")); // a wrong value, not an error
    });

    private static async Task WithDisksAsync(Func<IReadOnlyList<LoopDisk>, Task> run)
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        List<LoopDisk> disks = [];
        foreach (int node in HostTrio.All)
        {
            disks.Add(await TestDisk.MountAsync(folder, Mebibytes, $"node-{node}"));
        }

        await run(disks);
    }

    private static IReadOnlyList<string> Folders(IReadOnlyList<LoopDisk> disks)
        => [.. disks.Select(static disk => Path.Combine(disk.Path, "data"))];

    private static async Task RunAsync(IReadOnlyList<LoopDisk> disks)
    {
        Random random = new(1);
        await using HostTrio trio = new(Folders(disks));
        await using HostDoor door = new(trio.Clients);
        await trio.StartAsync(HostTrio.All);
        CounterClients clients = new(await trio.CreateTableAsync("counters"), door, Keys);
        using CancellationTokenSource stop = new();
        Task load = clients.RunAsync(Readers, stop.Token);
        foreach (int lost in Enumerable.Repeat(HostTrio.All, Rounds).SelectMany(static nodes => nodes))
        {
            await clients.WaitForWritesAsync(20 + random.Next(180)); // each round fails at a different point
            int leader = await trio.LeaderAsync();
            int[] victims = [leader, .. HostTrio.All.Where(node => node != leader).Take(lost - 1)];
            await CutAsync(trio, disks, victims);
            if (lost == 1)
            {
                await clients.WaitForWriteAsync(); // the others go on
            }

            foreach (int node in victims)
            {
                await disks[node - 1].RestoreAsync();
            }

            await trio.StartAsync(victims);
            await clients.WaitForWriteAsync();
            await clients.CheckAllAsync();
            Assert.Empty(clients.Faults);
        }

        await stop.CancelAsync();
        await load;
        await clients.CheckAllAsync();
        Assert.Empty(clients.Faults);
        Assert.True(clients.Acknowledged > Keys, $"only {clients.Acknowledged} writes were acknowledged");
        Say($"{Rounds} power losses of one, two and all nodes; {clients.Summary}");
    }

    private static void Say(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);

    private static async Task CutAsync(HostTrio trio, IReadOnlyList<LoopDisk> disks, IReadOnlyList<int> victims)
    {
        await Task.WhenAll(victims.Select(node => trio.Process(node).PauseAsync()));
        foreach (int node in victims)
        {
            disks[node - 1].CutPower();
        }

        await trio.KillAsync(victims);
    }
}
