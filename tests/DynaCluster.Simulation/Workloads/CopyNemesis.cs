using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Takes snapshots of some nodes at different times, and later starts them in place of the originals or at
/// other addresses. Meanwhile nodes are down or cut off, so that some peers know less than others.</summary>
internal sealed class CopyNemesis(SimulatedCluster cluster)
{
    private readonly SimulatedWorld _world = cluster.World;
    private readonly SimulatedNode[] _originals = [.. cluster.Nodes.Where(static node => !node.IsCopy)];

    /// <summary>What the nemesis has started.</summary>
    public List<StartedCopy> Copies { get; } = [];

    /// <summary>Whether every other node was up and reachable throughout.</summary>
    public bool IsUndisturbed { get; private set; } = true;

    /// <summary>The nodes that are down or cut off when the copies start.</summary>
    public IReadOnlyList<SimulatedNode> Absent { get; private set; } = [];

    private Random Random => _world.Random;

    /// <param name="prepared">Called when the copies are on their machines, before they start.</param>
    public async Task RunAsync(Action prepared)
    {
        Random.Shuffle(_originals);
        SimulatedNode[] victims = _originals[..(Random.Next(2) == 0 ? 1 : Random.Next(2, _originals.Length + 1))];
        bool isElsewhere = Random.Next(5) < 2;
        bool isMove = isElsewhere && Random.Next(2) == 0;
        bool isCalm = Random.Next(3) == 0;
        await DisturbAsync(isCalm, victims);
        Dictionary<SimulatedNode, NodeImage> images = [];
        HashSet<SimulatedNode> current = [];
        foreach (SimulatedNode node in victims)
        {
            images[node] = node.TakeImage();
            await PauseAsync(Random.Next(2) == 0 ? 0 : 3000);
        }

        await PauseAsync(7000);
        await DisturbAsync(isCalm, victims);
        foreach (SimulatedNode node in victims.Where(_ => !isElsewhere || isMove))
        {
            await (Random.Next(2) == 0 ? node.StopAsync() : Task.CompletedTask);
            node.Kill();
            if (isMove && Random.Next(3) > 0)
            {
                images[node] = node.TakeImage();
                current.Add(node);
            }
        }

        foreach (SimulatedNode node in victims)
        {
            SimulatedNode machine = isElsewhere ? cluster.Nodes[node.Number + _originals.Length] : node;
            Copies.Add(new StartedCopy(
                machine, [.. node.Disk.Moment.Past().Except(images[node].Disk.Moment.Past())], isElsewhere && !isMove,
                current.Contains(node)));
            _world.Trace.Add($"a copy of node {node.Number} is put on machine {machine.Number}");
            machine.Restore(images[node]);
            if (isMove)
            {
                node.StayAway();
            }
        }

        prepared();
        await StartAllAsync(Copies.Select(static copy => copy.Machine));
        await PauseAsync(9000);
        cluster.Network.Heal();
        await StartAllAsync(_originals);
    }

    /// <summary>While one node is down, another crashes and returns at a new address. The remaining nodes have heard
    /// of it until its end, so it must start even if they have no quorum.</summary>
    public async Task RescheduleAsync()
    {
        Random.Shuffle(_originals);
        SimulatedNode absent = _originals[0];
        absent.Kill();
        await Task.Delay(TimeSpan.FromSeconds(3), _world.Time); // the others elect leaders, and ship again
        await PauseAsync(3000);
        SimulatedNode moved = _originals.Skip(1).MaxBy(static node => node.Disk.Runs.Own.Runs[^1].Count)!; // it ships
        moved.Kill();
        SimulatedNode machine = cluster.Nodes[moved.Number + _originals.Length];
        Copies.Add(new StartedCopy(machine, [], IsClone: false, IsCurrent: true) { IsVouchedFor = true });
        _world.Trace.Add($"node {moved.Number} moves to machine {machine.Number}");
        machine.Restore(moved.TakeImage());
        moved.StayAway();
        await PauseAsync(5000);
        machine.Start();
        await Task.Delay(TimeSpan.FromSeconds(5), _world.Time); // the absent node must not be needed
        absent.Start();
    }

    private Task PauseAsync(int millisecondsMax)
        => Task.Delay(TimeSpan.FromMilliseconds(Random.Next(millisecondsMax + 1)), _world.Time);

    private async Task StartAllAsync(IEnumerable<SimulatedNode> nodes)
    {
        foreach (SimulatedNode node in nodes)
        {
            node.Start();
            await PauseAsync(Random.Next(2) == 0 ? 0 : 1500);
        }
    }

    /// <summary>Ends the previous disturbance, and stops or isolates some of the other nodes.</summary>
    private async Task DisturbAsync(bool isCalm, SimulatedNode[] victims)
    {
        SimulatedNode[] others = [.. _originals.Except(victims)];
        SimulatedNode[] struck = [.. others.Where(_ => !isCalm && Random.Next(5) < 2)];
        IsUndisturbed &= struck.Length == 0;
        cluster.Network.Heal();
        foreach (SimulatedNode node in struck)
        {
            _world.Trace.Add($"node {node.Number} is away");
            if (Random.Next(2) == 0)
            {
                node.Kill();
            }
            else
            {
                cluster.Network.Split([node.Number], [.. cluster.Nodes.Except([node]).Select(one => one.Number)]);
            }
        }

        // The others may return only with the copies, and then know nothing of what those have lost.
        if (Random.Next(2) == 0)
        {
            await StartAllAsync(others.Except(struck));
        }
        else
        {
            _world.Trace.Add("the absent nodes stay down");
        }

        Absent = [.. struck.Union(others.Where(static node => !node.IsAlive))];
    }
}

/// <param name="Machine">Where the copy runs.</param>
/// <param name="Lost">What the original had saved, and the copy lacks.</param>
/// <param name="IsClone">The original still runs.</param>
/// <param name="IsCurrent">The copy was made after the original had stopped.</param>
internal sealed record StartedCopy(SimulatedNode Machine, HashSet<DiskMoment> Lost, bool IsClone, bool IsCurrent)
{
    /// <summary>A running node knows that the copy is current, so any doubt is a false alarm.</summary>
    public bool IsVouchedFor { get; init; }
}
