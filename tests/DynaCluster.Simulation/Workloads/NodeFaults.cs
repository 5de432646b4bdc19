using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Safety;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Workloads;

public enum NodeFault
{
    WrongClock,
    HungDisk,
    FullDisk,
    DamagedStore,
    FailedLink,
    Isolation,
}

/// <summary>Makes one node at a time faulty while it keeps running.</summary>
internal sealed class NodeFaults(SimulatedCluster cluster)
{
    private const int PauseMillisecondsMax = 2000;
    private const int DurationMillisecondsMax = 13_000;

    private static readonly int[] s_clockDays = [-400, -2, 2, 365];

    private Random Random => cluster.World.Random;

    public async Task RunAsync(Func<bool> isOver)
    {
        while (cluster.Forms.HasFaultyNodes && !isOver())
        {
            await PauseAsync(PauseMillisecondsMax);
            if (cluster.Groups.All(group => cluster.Watch.Voters.FewestOf(group) >= ZoneRule.Three))
            {
                NodeFault fault = Random.GetItems(Enum.GetValues<NodeFault>(), 1)[0];
                Action end = Begin(fault, cluster.Nodes[Random.Next(cluster.Nodes.Count)]);
                await PauseAsync(
                    fault is NodeFault.FullDisk or NodeFault.DamagedStore
                        ? PauseMillisecondsMax
                        : DurationMillisecondsMax);
                end();
            }
        }
    }

    /// <returns>The action that ends the fault. A damaged store stays until the node repairs it.</returns>
    public Action Begin(NodeFault fault, SimulatedNode node)
    {
        cluster.World.Trace.Add($"node {node.Number} gets the fault {fault}");
        int[] others = [.. cluster.Nodes.Except([node]).Select(static other => other.Number)];
        MemoryEngine? store = node.Serving?.Engines.Values.ToArray() is [_, ..] stores
            ? stores[Random.Next(stores.Length)]
            : null;
        switch (fault)
        {
            case NodeFault.WrongClock:
                node.ClockFault = TimeSpan.FromDays(s_clockDays[Random.Next(s_clockDays.Length)]);
                break;
            case NodeFault.HungDisk:
                node.Disk.Hangs = true;
                break;
            case NodeFault.FullDisk:
                store?.WriteFault = StoreFault.DiskFull;
                break;
            case NodeFault.DamagedStore when cluster.Lost is null && !cluster.Nodes.Any(n => n.Disk.HasDamagedState):
                store?.DamagedFamily = ColumnFamily.Items;
                node.RefusesSnapshots = true;
                break;
            case NodeFault.FailedLink:
                cluster.Network.FailedLinks.Add((node.Number, others[Random.Next(others.Length)]));
                break;
            case NodeFault.Isolation:
                cluster.Network.FailedLinks.UnionWith(others.Select(other => (node.Number, other)));
                break;
        }

        return () =>
        {
            cluster.World.Trace.Add($"the fault {fault} of node {node.Number} ends");
            (node.ClockFault, node.Disk.Hangs, node.RefusesSnapshots) = (TimeSpan.Zero, false, false);
            cluster.Network.FailedLinks.Clear();
        };
    }

    private Task PauseAsync(int millisecondsMax)
        => Task.Delay(TimeSpan.FromMilliseconds(Random.Next(millisecondsMax)), cluster.World.Time);
}
