using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Logs;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Networks;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Consensus.Logs;

namespace DynaCluster.Tests.Consensus;

/// <summary>Three simulated nodes, whose times are half of those in production.</summary>
public sealed class SlowElectionTests
{
    private const int Seeds = 10;

    [Theory]
    [InlineData(150, 150, 150)]
    [InlineData(750, 750, 750)]
    [InlineData(750, 750, -1)]
    [InlineData(0, 750, -1)]
    public void Slow_disks_elect_a_leader(int first, int second, int third)
    {
        for (int seed = 1; seed <= Seeds; seed++)
        {
            SimulatedWorld world = new(seed);
            world.Run(async () =>
            {
                Node[] nodes = await StartAsync(world, groups: 1);
                foreach ((Node node, int sync) in nodes.Zip([first, second, third]))
                {
                    node.Disk.SyncDelay = TimeSpan.FromMilliseconds(Math.Max(0, sync));
                    (sync < 0 ? node.Process : null)?.Kill();
                }

                await AssertLedAsync(world, nodes, TimeSpan.FromSeconds(15));
            });
        }
    }

    [Fact]
    public void Starved_nodes_bound_their_elections_and_recover()
    {
        SimulatedWorld world = new(1);
        world.Run(async () =>
        {
            Node[] nodes = await StartAsync(world, groups: 256);
            int most = 0;
            await Task.WhenAll(nodes.Select(async node =>
            {
                for (int pause = 0; pause < 10; pause++)
                {
                    await node.Process.PauseAsync(TimeSpan.FromMilliseconds(world.Random.Next(300, 800)));
                    await Task.Delay(TimeSpan.FromMilliseconds(25), world.Time);
                    most = Math.Max(most, node.Links.Elections.Running);
                }
            }));

            Assert.InRange(most, 1, 2 * ElectionSlots.RoundsMax); // a won pre-vote goes on without a slot
            await AssertLedAsync(world, nodes, TimeSpan.FromSeconds(15));
        });
    }

    private static async Task AssertLedAsync(SimulatedWorld world, Node[] nodes, TimeSpan within)
    {
        long begun = world.Time.GetTimestamp();
        while (nodes[0].Logs.Index().Any(group => !nodes.Any(node => node.Process.IsAlive
            && node.Logs[group.Index].CommitIndex > 0 && node.Logs[group.Index].LeaderReplica == node.Replica)))
        {
            Assert.True(world.Time.GetElapsedTime(begun) < within, "A group has no leader.");
            await Task.Delay(TimeSpan.FromMilliseconds(100), world.Time);
        }
    }

    private static async Task<Node[]> StartAsync(SimulatedWorld world, int groups)
    {
        (SimulatedNetwork network, ReplicaDirectory directory) = (new(world), new());
        return await Task.WhenAll(Enumerable.Range(1, 3).Select(number =>
        {
            (SimulatedProcess process, SimulatedDisk disk) = (world.NewProcess($"node {number}"), new(world));
            return process.CallAsync(async () =>
            {
                NodeLog log = new(new SimulatedLogStore(disk, process.Time), (message, _) => Assert.Fail(message))
                {
                    Time = process.Time,
                };
                _ = new NodeLogFlow(log, process);
                Node node = new((ulong)number, process, disk, new(network, number, process, directory.Find));
                for (uint group = 0; group < groups; group++)
                {
                    directory.Place(group, node.Replica, number);
                    node.Logs.Add(new(
                        log, GroupLogBed.Identity with { Group = group, Replica = node.Replica }, new RecordingState())
                    {
                        Founding = new Membership(1, 2, 3),
                        Links = node.Links,
                    });
                }

                await Task.WhenAll(node.Logs.Select(static one => one.StartAsync(CancellationToken.None)));
                return node;
            });
        }));
    }

    private sealed record Node(ulong Replica, SimulatedProcess Process, SimulatedDisk Disk, ReplicaLinks Links)
    {
        public List<SimulatedLog> Logs { get; } = [];
    }
}
