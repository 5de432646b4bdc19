using DynaCluster.Node.Splitting;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Splits groups, moves replicas and drains nodes at any time. Unlike a real cluster, it checks nothing first,
/// and its splits race with each other and with changes of voters.</summary>
public sealed class Reshaper(SimulatedCluster cluster, Operator keeper, Connection connection)
{
    private const int SplitsMax = 4;
    private const int MoveRounds = 3;
    private static readonly TimeSpan s_delayWindow = TimeSpan.FromMilliseconds(600);
    private readonly ClusterChannel _channel = new(cluster, cluster.World.Time, site: 0);
    private bool _ending;

    private Random Random => cluster.World.Random;

    public void End() => _ending = true;

    /// <summary>Completes after <see cref="End"/>, when every split is finished and recorded.</summary>
    public async Task RunAsync()
    {
        await Task.WhenAll(SplitAsync(), SplitAsync(), MoveAsync());
        for (int known = -1; known < cluster.Ring.Splits.Count;)
        {
            known = cluster.Ring.Splits.Count;
            foreach (uint group in cluster.DataGroups)
            {
                // A write follows any split whose outcome was unknown.
                while ((await _channel.AskAsync(new LocksRequest { Group = group }, default)).Error is not null
                    || !IsFinished(group))
                {
                    await PauseAsync(200);
                }
            }
        }
    }

    private bool IsFinished(uint group) => cluster.Lost is null
        && cluster.Copy(group) is { } copy && copy.State.Get(ColumnFamily.Meta, SplitCleaner.SweepKey) is null
        && cluster.Nodes.All(node => node.Serving?.Host?.Catalog.Stored.Map?.Find(group) is not null
            && (node.ReplicaIdOf(group) == 0 || node.LogOf(group) is not null));

    /// <summary>Also does what the status reports do: the catalog's leader learns of splits.</summary>
    private async Task PauseAsync(int millisecondsMax)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(Random.Next(millisecondsMax)), cluster.World.Time);
        GroupSplit[] known = [.. cluster.Serving.SelectMany(static life => life.Host!.Catalog.UnrecordedSplits)];
        if (cluster.Serving.FirstOrDefault(static life => life.Host!.Open.Leads(0)) is { } leader)
        {
            leader.Process.Post(_ => leader.Host!.Catalog.Learn(known), null);
        }
    }

    private async Task SplitAsync()
    {
        int pace = (cluster.Nodes.Count == 1 ? 100 : 500) << Random.Next(5);
        while (!_ending)
        {
            await PauseAsync(pace);
            (uint group, ulong low, ulong high) = cluster.Ring.Map.At(Random.Next(cluster.Ring.Map.Count));
            GroupSplit split = new()
            {
                Parent = group,
                RangeEpoch = cluster.Ring.Map.EpochOf(group),
                LowHash = low,
                HighHash = high,
                Hash = low + ((high - low) / 10 * (ulong)Random.Next(1, 10)),
                Founders =
                {
                    cluster.Nodes.Where(node => node.ReplicaIdOf(group) != 0).Select(node =>
                        new SplitFounder { Node = (ulong)node.Number, ParentReplica = node.ReplicaIdOf(group) }),
                },
            };
            if (cluster.Ring.Splits.Count < SplitsMax && split.Founders.Count == cluster.Forms.Nodes
                && await IssueAsync(split) is { } child)
            {
                split = new GroupSplit(split) { Child = child };
                foreach (SplitFounder founder in split.Founders)
                {
                    founder.Replica = cluster.NewReplica(child, (int)founder.Node).Replica;
                }

                cluster.Delays.Begin(s_delayWindow);
                await PauseAsync((int)s_delayWindow.TotalMilliseconds);
                await _channel.AskAsync(new SplitRequest { Split = split }, default);
                cluster.Delays.Begin(s_delayWindow);
            }
        }
    }

    /// <returns>The child's id; null if the run ends first.</returns>
    private async Task<uint?> IssueAsync(GroupSplit split)
    {
        GroupSplit? issued = null;
        while (issued is null && !_ending)
        {
            await PauseAsync(40);
            issued = (await connection.ChangeCatalogAsync(new() { Topology = new() { IssueSplit = split } }))?.Split;
        }

        return issued?.Child;
    }

    private async Task MoveAsync()
    {
        for (int round = 0; round < MoveRounds && cluster.Nodes.Count > 1 && !_ending; round++)
        {
            await PauseAsync(8000);
            SimulatedNode node = cluster.Nodes[Random.Next(cluster.Nodes.Count)];
            bool drains = Random.Next(3) == 0;
            while (cluster is { Lost: null, IsMoving: false } && node.DataGroups is [_, ..] groups)
            {
                cluster.IsMoving = true;
                await keeper.MoveAsync(groups[Random.Next(groups.Count)], node);
                cluster.IsMoving = false;
                if (!drains)
                {
                    break;
                }
            }
        }
    }
}
