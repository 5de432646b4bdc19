using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Simulation.Checkers;

/// <summary>
/// Tests the claim that a cluster tolerates a node failure. Without faults, the cluster must make that claim in time.
/// With one faulty node, every key must stay readable and writable, and if the cluster still makes the claim, also
/// after any one node has stopped.
/// </summary>
internal sealed class HealthClaim(SimulatedCluster cluster)
{
    /// <summary>How long after the last fault the claim must be made.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromMinutes(1);

    /// <summary>How long the cluster may take to notice a fault, and to serve requests again.</summary>
    private static readonly TimeSpan s_reaction = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private Random Random => cluster.World.Random;

    private TimeProvider Time => cluster.World.Time;

    /// <summary>Call it when the faults have stopped and the controller has settled.</summary>
    public async Task CheckAsync(Func<Task<RowTable>> createTable)
    {
        if (cluster.Forms is not { HasController: true, Nodes: > 1 })
        {
            return;
        }

        await RequireClaimAsync();
        if (!cluster.Forms.HasFaultyNodes)
        {
            return;
        }

        RowTable table = await createTable();
        SimulatedNode faulty = AnyNode();
        await (Random.Next(5) == 0 ? LoseLogWritesAsync(table, faulty) : TestFaultAsync(table, faulty));
        await RequireClaimAsync();
        CheckClocks();
    }

    private async Task TestFaultAsync(RowTable table, SimulatedNode faulty)
    {
        NodeFault fault = Random.GetItems(Enum.GetValues<NodeFault>(), 1)[0];
        Action end = new NodeFaults(cluster).Begin(fault, faulty);
        SimulatedNode[] routers =
            [.. cluster.Nodes.Except(fault is NodeFault.Isolation or NodeFault.HungDisk ? [faulty] : [])];
        await Task.WhenAll(RequireKeysAsync(table, routers, $"with {fault}"), Task.Delay(s_reaction, Time));
        if (Claims(routers[Random.Next(routers.Length)]))
        {
            SimulatedNode stopped = AnyNode();
            cluster.World.Trace.Add($"the cluster claims to tolerate a node failure, so node {stopped.Number} stops");
            stopped.Kill();
            await RequireKeysAsync(
                table, routers.Except([stopped]), $"with {fault}, a claim of tolerance and node {stopped.Number} down");
            stopped.Start();
        }

        end();
    }

    /// <summary>The other voters have applied the lost entries, and no vote is lost, so nothing else may be.</summary>
    private async Task LoseLogWritesAsync(RowTable table, SimulatedNode node)
    {
        (Action forget, int elections) = (node.Disk.BeginForgetting(), cluster.Watch.LeadershipCount);
        int changes = cluster.MoveCount + cluster.SnapshotCount + cluster.Groups.Count;
        await RequireKeysAsync(table, [node], "without a fault");
        await Task.Delay(5 * s_pause, Time); // virtual: lets the other voters apply the entries that are to be lost
        node.Kill();
        if (elections == cluster.Watch.LeadershipCount
            && changes == cluster.MoveCount + cluster.SnapshotCount + cluster.Groups.Count)
        {
            cluster.World.Trace.Add($"node {node.Number} loses its last log writes");
            forget();
        }

        node.Start();
        await Task.Delay(s_reaction, Time);
    }

    private SimulatedNode AnyNode() => cluster.Nodes[Random.Next(cluster.Nodes.Count)];

    /// <summary>The status as `dyna status` gets it from a node.</summary>
    private bool Claims(SimulatedNode asked) => asked.Serving is { Control: { } control }
        && cluster.Forms.ClaimsTolerance(ClusterSurvey.Compose(
            control.Catalog.Current,
            [.. cluster.Serving.Where(control.Calls.Connects)
                .Select(static life => life.Control!.Member.ReportStatus())]));

    private async Task RequireClaimAsync()
    {
        for (long begun = cluster.World.Now;
            !cluster.Nodes.All(Claims) || cluster.Nodes.Any(static node => node.Disk.HasDamagedState);)
        {
            if (cluster.World.Now - begun > s_recovery.Ticks)
            {
                Found($"{s_recovery} after the faults, the cluster is damaged or claims no tolerance of a failure");
                return;
            }

            await Task.Delay(s_pause, Time);
        }
    }

    /// <summary>Writes and reads one key of every group through each of these nodes.</summary>
    private async Task RequireKeysAsync(RowTable table, IEnumerable<SimulatedNode> routers, string situation)
    {
        RowKey[] keys = [.. Enumerable.Range(0, 200).Select(static at => new RowKey($"health-{at}", 0))
            .DistinctBy(key => cluster.NewestCatalog.Map?.PositionOf(RowTable.HashOf(key.Partition)))];
        Task all = Task.WhenAll(routers.SelectMany(_ => keys, async (node, key) =>
        {
            Connection connection = new(cluster.World, cluster, node.Number) { Patience = TimeSpan.FromSeconds(1) };
            WriteResponse? written = null;
            while (written is null)
            {
                written = await connection.WriteAsync(table.Put(key, 1));
            }

            if (written.Error is not null || RowTable.RowOf((await connection.GetAsync(table.Get(key))).Item) is null)
            {
                Found($"{situation}, {key} is not stored through node {node.Number}: {written.Error}");
            }
        }));
        if (await Task.WhenAny(all, Task.Delay(s_reaction, Time)) != all)
        {
            Found($"{situation}, some keys cannot be written or read within {s_reaction}");
        }

        await all;
    }

    /// <summary>No wrong clock has moved a group's time.</summary>
    private void CheckClocks()
    {
        foreach (uint group in cluster.Groups)
        {
            using PartitionState state = new(group, cluster.Copy(group)!.State, Time, faults: null); // all nodes serve
            if (state.Meta.HighestCommittedAt > HybridTime.Of(Time.GetUtcNow() + s_reaction))
            {
                Found($"the clock of group {group} is at {HybridTime.Milliseconds(state.Meta.HighestCommittedAt)} ms");
            }
        }
    }

    private void Found(string text) => cluster.Found(Checker.Health, $"{text}{Environment.NewLine}{cluster}");
}
