using DynaCluster.Consensus.Elections;
using DynaCluster.Protocol.Safety;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Runs;

/// <summary>One run that gives a calm cluster one fault at a time while a client writes, and checks who leads: a leader
/// pauses, a node's disk is nearly full, or a leader's disk hangs.</summary>
public sealed class ElectionRun
{
    private const uint Group = 1;
    private const int Repetitions = 5;

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(10);

    /// <summary>A node notices a fault of its disk within a few polls.</summary>
    private static readonly TimeSpan s_noticing = TimeSpan.FromSeconds(8);

    private readonly SimulatedWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly RunReport _report;
    private readonly ElectionTiming _timing;

    private ElectionRun(int seed, NodeForms forms)
    {
        _world = new SimulatedWorld(seed);
        _report = new RunReport { Seed = seed };
        _timing = new RaftTiming(forms.Timing).Rules;
        forms = forms with { DataGroups = 1, QuorumPatience = _timing.TwoRounds, GrowsOneOf = int.MaxValue };
        forms = forms with { ResetsConnections = forms.ResetsConnections ?? false };
        _cluster = new SimulatedCluster(_world, forms, _report.Find);
    }

    private SimulatedNode? Leader => _cluster.Nodes.FirstOrDefault(static node => node.LogOf(Group)?.Leads == true);

    public static RunReport Run(int seed, NodeForms forms, Action<string>? listener = null)
    {
        ElectionRun run = new(seed, forms);
        run._world.Trace.Listener = listener is null ? null : word => listener($"{run._world.Now / 10,10} µs {word}");
        try
        {
            run._world.Run(() => Task.WhenAny(run.RunAsync(), run._report.FirstFinding.Task).Unwrap());
        }
        catch (Exception fault)
        {
            run._report.Find(Checker.None, string.Join(Environment.NewLine, fault, run._cluster));
        }

        run._report.Conclude(run._world, [run._cluster]);
        return run._report;
    }

    private async Task RunAsync()
    {
        _cluster.Start();
        RowTable table = await SimulationRun.CreateTableAsync(new(_world, _cluster, 0), RowTable.Create("rows"));
        _ = WriteAsync(table);
        Func<SimulatedNode, Task>[] faults = [PauseLeaderAsync, FillDiskAsync, HangDiskAsync];
        _world.Random.Shuffle(faults);
        foreach (Func<SimulatedNode, Task> fault in faults)
        {
            await fault(await SettleAsync());
        }
    }

    /// <summary>The pause is longer than an election timeout, and shorter than the followers' wait even if their
    /// clocks are fast and the last heartbeat was a while ago.</summary>
    private async Task PauseLeaderAsync(SimulatedNode leader)
    {
        int before = _cluster.Watch.UnaskedCandidacies;
        TimeSpan pause = _timing.Election + (_world.Random.NextDouble() * (_timing.PauseMax - _timing.Election) / 4);
        await leader.Serving!.Process.PauseAsync(pause); // it leads
        await Task.Delay(_timing.PauseMax, _world.Time);
        if (_cluster.Watch.UnaskedCandidacies > before)
        {
            Find($"a pause of {pause.TotalMilliseconds:F0} ms of node {leader.Number} has caused an election");
        }
    }

    /// <summary>The node transfers its leadership. It then wins no election while the others can, and takes over from
    /// none of them.</summary>
    private async Task FillDiskAsync(SimulatedNode full)
    {
        full.Space.SetNearlyFull(true);
        if (!await WaitAsync(() => Leader is { } other && other != full, s_noticing))
        {
            Find($"node {full.Number} keeps leading although its disk is nearly full");
        }

        for (int i = 0; i < Repetitions && await WaitAsync(() => Leader is not null, _timing.Deference); i++)
        {
            if (i % 2 == 0)
            {
                Leader!.Depose(Group); // checked above
            }
            else
            {
                Leader!.Transfer(Group, full.ReplicaIdOf(Group));
            }

            if (await WaitAsync(() => Leader == full, _timing.Deference - _timing.Election))
            {
                Find($"node {full.Number} has become the leader although its disk is nearly full");
            }
        }

        full.Space.SetNearlyFull(false);
    }

    /// <summary>A transfer would wait for the disk, so only stepping down lets another node lead.</summary>
    private async Task HangDiskAsync(SimulatedNode leader)
    {
        _world.Trace.Add($"the disk of node {leader.Number} hangs");
        leader.Disk.Hangs = true;
        bool OtherLeads() => _cluster.Nodes.Any(one => one != leader && one.LogOf(Group)?.Leads == true);
        if (!await WaitAsync(OtherLeads, s_noticing))
        {
            Find($"no other node leads although the disk of node {leader.Number} hangs");
        }

        leader.Disk.Hangs = false;
    }

    /// <returns>The leader, once all nodes vote, are fit to lead, and have had no election for a while.</returns>
    private async Task<SimulatedNode> SettleAsync()
    {
        while (true)
        {
            int before = _cluster.Watch.LeadershipCount;
            await Task.Delay(_timing.Deference, _world.Time);
            if (_cluster.Watch.LeadershipCount == before && Leader is { } leader && _cluster.Nodes.All(node
                => node.Serving?.Control?.Member.ReportStatus() is { DeclinesLeadership: false, NotReady: false })
                && _cluster.Groups.All(group => _cluster.Watch.Voters.FewestOf(group) >= ZoneRule.Three))
            {
                return leader;
            }
        }
    }

    private async Task<bool> WaitAsync(Func<bool> condition, TimeSpan limit)
    {
        for (long end = _world.Now + limit.Ticks; !condition(); await Task.Delay(s_look, _world.Time))
        {
            if (_world.Now >= end)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Runs until the world ends.</summary>
    private async Task WriteAsync(RowTable table)
    {
        Connection connection = new(_world, _cluster, 0);
        for (long number = 0; ; number++)
        {
            _report.OperationCount++;
            bool isAcknowledged = await connection.WriteAsync(table.Put(new RowKey("a", 0), number)) is { Error: null };
            _report.AcknowledgedCount += isAcknowledged ? 1 : 0;
            await Task.Delay(_timing.Answer, _world.Time); // virtual: paces the writes
        }
    }

    private void Find(string text) => _report.Find(Checker.Elections, text);
}
