using DynaCluster.Model;
using DynaCluster.Node.Runs;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Regions;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Runs;

/// <summary>One run in which copies of disks are started while clients write. It checks what the nodes report, and then
/// acts as an operator who follows the runbook. With regions, the first one is copied, and its table is global.
/// </summary>
public sealed class CloneRun
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_reporting = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan s_healing = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(90);

    private readonly SimulatedWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly SimulatedRegions? _regions;
    private readonly CopyNemesis _nemesis;
    private readonly RunReport _report;
    private readonly HashSet<SimulatedNode> _reported = [];
    private readonly List<RowKey> _acknowledged = [];
    private StartedCopy[] _recorded = [];
    private bool _hasUnrecordedLoss;
    private bool _mayDiverge;

    /// <summary>Copies have lost something, but only absent nodes have recorded that, and none has reported it yet.
    /// </summary>
    private bool _isLossUnknown;

    private bool _isOver;

    private CloneRun(int seed, NodeForms forms, int regions)
    {
        _world = new SimulatedWorld(seed);
        _report = new RunReport { Seed = seed };
        forms = forms with { HasCopies = true };
        _regions = regions == 1
            ? null
            : new(_world, [forms, .. Enumerable.Repeat(NodeForms.Real.WithController(), regions - 1)], Find);
        _cluster = _regions?.Clusters[0] ?? new SimulatedCluster(_world, forms, Find);
        _cluster.Doubted = NoteDoubt;
        _nemesis = new CopyNemesis(_cluster);
    }

    private IEnumerable<SimulatedNode> Running => _cluster.Nodes.Where(static node => node.IsAlive);

    public static RunReport Run(int seed, NodeForms forms, int regions = 1, Action<string>? listener = null)
    {
        CloneRun run = new(seed, forms, regions);
        run._world.Trace.Listener = listener is null ? null : word => listener($"{run._world.Now / 10,10} µs {word}");
        try
        {
            run._world.Run(() => Task.WhenAny(run.RunAsync(), run._report.FirstFinding.Task).Unwrap());
        }
        catch (InvariantBrokenException fault) when (run._isLossUnknown
            && fault.Message.EndsWith("differs from the committed entry", StringComparison.Ordinal))
        {
            // Older copies have elected a leader, and a newer one rejects its entries. A server logs that; a run ends.
            run._report.HasEndedAtLimit = true;
        }
        catch (Exception fault)
        {
            run.Find(Checker.None, string.Join(Environment.NewLine, fault, run._cluster));
        }

        run._report.Conclude(run._world, run._regions?.Clusters ?? [run._cluster]);
        return run._report;
    }

    /// <summary>The other checkers assume that no copies diverge. After a loss that nobody has recorded, a node
    /// may even fail.</summary>
    private void Find(Checker checker, string text)
    {
        if (checker == Checker.Clones || !(checker == Checker.None ? _hasUnrecordedLoss : _mayDiverge))
        {
            _report.Find(checker, text);
        }
    }

    private void NoteDoubt(SimulatedNode node, string text)
    {
        _reported.Add(node);
        _isLossUnknown = false;
        if (!_nemesis.Copies.Exists(copy => copy.Machine == node && !copy.IsVouchedFor)
            && !(_mayDiverge && text.StartsWith(nameof(DoubtKind.Conflict), StringComparison.Ordinal)))
        {
            Find(Checker.Clones, $"node {node.Number} raises a false alarm: {text}");
        }
    }

    private async Task RunAsync()
    {
        RowTable table = await StartAsync();
        while (!IsHealthy())
        {
            await Task.Delay(s_pause, _world.Time);
        }

        // Each delivery to another region raises a count, which should happen many times between two meetings.
        bool reschedules = _regions is not null && _world.Random.Next(3) == 0;
        foreach (int site in Enumerable.Range(0, _cluster.Forms.Nodes))
        {
            _ = WriteAsync(table, site, reschedules ? s_pause / 5 : 2 * s_pause); // it may wait for a quorum for good
        }

        await (reschedules ? _nemesis.RescheduleAsync() : _nemesis.RunAsync(FindRecordedLosses));
        await Task.Delay(s_reporting, _world.Time);
        _isOver = true;
        foreach (StartedCopy copy in _recorded.Where(copy => !_reported.Contains(copy.Machine)))
        {
            Find(Checker.Clones, $"machine {copy.Machine.Number} has not reported a loss that a node had recorded");
        }

        await StopClonesAsync();
        if (!_hasUnrecordedLoss && await OperateAsync() is { } hasAcceptedLoss)
        {
            await CheckWritesAsync(table, hasAcceptedLoss);
        }

        foreach (SimulatedCluster region in _regions?.Clusters.Skip(_mayDiverge ? 1 : 0) ?? [])
        {
            if (region.NewestCatalog.IsRolledBack)
            {
                Find(Checker.Clones, $"{region.Forms.Region} raises a false alarm: it counts as rolled back");
            }
        }
    }

    private async Task<RowTable> StartAsync()
    {
        foreach (SimulatedCluster cluster in _regions?.Clusters ?? [_cluster])
        {
            cluster.Start();
        }

        if (_regions is null)
        {
            return await SimulationRun.CreateTableAsync(new(_world, _cluster, 0), RowTable.Create("rows"));
        }

        await new RegionalRows(_regions, _report).SpreadAsync(at => new(_world, _regions.Clusters[at], 0));
        return await SimulationRun.CreateTableAsync(new(_world, _cluster, 0), RowTable.Create(RegionalRows.Name));
    }

    private async Task WriteAsync(RowTable table, int site, TimeSpan pause)
    {
        Connection connection = new(_world, _cluster, site);
        for (long number = 0; !_isOver; number++)
        {
            RowKey key = new($"{site}-{number}", 0);
            _report.OperationCount++;
            if (await connection.WriteAsync(table.Put(key, number)) is { Error: null })
            {
                _acknowledged.Add(key);
                _report.AcknowledgedCount++;
            }

            await Task.Delay(pause, _world.Time); // virtual: paces the writes
        }
    }

    /// <summary>A loss is recorded if the disk of another machine that will run was saved after its process had heard
    /// of something that the copy lacks.</summary>
    private void FindRecordedLosses()
    {
        static bool IsRecorded(StartedCopy copy, IEnumerable<SimulatedNode> nodes) => nodes
            .Where(node => node != copy.Machine && !node.IsGone)
            .SelectMany(static node => node.Disk.Moment.Past()).Any(moment => moment.Seen.Any(copy.Lost.Contains));
        _recorded = [.. _nemesis.Copies.Where(copy => IsRecorded(copy, _cluster.Nodes))];
        _isLossUnknown = _nemesis.Copies.Count > 1 && Array.Exists(_recorded, static copy => !copy.IsClone)
            && !Array.Exists(_recorded, copy => IsRecorded(copy, _cluster.Nodes.Except(_nemesis.Absent)));
        foreach (StartedCopy copy in _recorded)
        {
            int[] peers = [.. _cluster.Nodes.Where(node => IsRecorded(copy, [node])).Select(node => node.Number)];
            _world.Trace.Add($"the loss of machine {copy.Machine.Number} is recorded by {string.Join(", ", peers)}");
        }

        _report.HasRecordedLoss = Array.Exists(_recorded, static copy => !copy.IsClone);
        _hasUnrecordedLoss = _nemesis.Copies.Except(_recorded).Any(static copy => !copy.IsClone && !copy.IsCurrent);
        _mayDiverge = _hasUnrecordedLoss
            || (_report.HasRecordedLoss && (_nemesis.Copies.Count > 1 || !_nemesis.IsUndisturbed));
    }

    private async Task StopClonesAsync()
    {
        foreach (SimulatedNode clone in _nemesis.Copies.Where(static copy => copy.IsClone).Select(copy => copy.Machine))
        {
            if (clone.Runs?.Guard.Exchange.IsAdmitted != false || await ConfirmAsync(clone, acceptsLoss: true))
            {
                Find(Checker.Clones, $"machine {clone.Number} may run, although its original does");
            }

            clone.LoseDisk();
        }
    }

    /// <summary>Confirms moves at once, and accepts a loss only when the cluster does not heal by itself.</summary>
    /// <returns>Whether a loss was accepted; null if only a salvage remains.</returns>
    private async Task<bool?> OperateAsync()
    {
        bool hasAcceptedLoss = false;
        for (long begun = _world.Now; !IsHealthy(); await Task.Delay(4 * s_pause, _world.Time)) // virtual: polls
        {
            var waited = TimeSpan.FromTicks(_world.Now - begun);
            foreach (SimulatedNode node in Running)
            {
                DoubtKind? kind = node.Runs?.Guard.Doubt?.Kind;
                if (kind is DoubtKind.Moved)
                {
                    await ConfirmAsync(node, acceptsLoss: false);
                }
                else if (_mayDiverge && kind is not null && waited > (kind is DoubtKind.Conflict ? 2 : 1) * s_healing)
                {
                    hasAcceptedLoss |= await ConfirmAsync(node, acceptsLoss: true);
                }
                else if (hasAcceptedLoss && !node.KnowsCopies && waited > 1.5 * s_healing)
                {
                    node.KnowsCopies = true; // a peer calls only the addresses that it knows
                    node.Kill();
                    node.Start();
                }
            }

            // Of five nodes with three replicas, each side can have the majority of some groups.
            if (waited > s_settling)
            {
                if (!(_mayDiverge && _cluster.Forms.Nodes > 3
                    && Running.Any(node => node.Runs?.Guard.Doubt is not null)))
                {
                    Find(Checker.Clones, $"the cluster has not recovered{Environment.NewLine}{_cluster}");
                }

                return null;
            }
        }

        return hasAcceptedLoss;
    }

    private async Task<bool> ConfirmAsync(SimulatedNode node, bool acceptsLoss)
    {
        try
        {
            NodeLife life = node.Listening!; // it has a doubt
            ConfirmNodeResponse response = await life.Process.CallAsync(
                async () => await life.Control!.Runs.Guard.ConfirmAsync(acceptsLoss, CancellationToken.None));
            _world.Trace.Add($"the operator confirms machine {node.Number}: {response}");
            return response.Outcome.Length > 0;
        }
        catch (ProcessLostException)
        {
            return acceptsLoss; // the node has restarted, perhaps because of the confirmation
        }
    }

    private async Task CheckWritesAsync(RowTable table, bool hasAcceptedLoss)
    {
        foreach (SimulatedNode node in _cluster.Nodes.Where(node => node.HasDeletedDisk
            && !Array.Exists(_recorded, copy => copy.Machine == node)))
        {
            Find(Checker.Clones, $"machine {node.Number} has deleted a disk that was not rolled back");
        }

        Connection connection = new(_world, _cluster, Running.First().Number);
        foreach (RowKey key in hasAcceptedLoss ? [] : _acknowledged.ToArray())
        {
            _report.JudgedCount++;
            if ((await connection.GetAsync(table.Get(key))).Item.IsEmpty)
            {
                Find(Checker.Clones, $"the acknowledged write {key} is lost, and no operator has accepted that");
            }
        }

        // An overruled replica is repaired only after its group has had enough new writes (hazard X15).
        for (int number = 0;
            await connection.WriteAsync(table.Put(new RowKey($"last-{number}", 0), 0)) is not { Error: null }
                || Running.Any(HasDamagedItems);
            number++)
        {
            await Task.Delay(s_pause, _world.Time); // virtual: paces the writes
        }
    }

    private static bool HasDamagedItems(SimulatedNode node) => node.Serving?.Host?.Replicas.Any(
        static replica => replica.Identity.Group > 0 && replica.Checks.Damage != ReplicaDamage.None) == true;

    private bool IsHealthy()
    {
        CatalogSnapshot catalog = _cluster.NewestCatalog;
        return Running.Count(static node => node.Serving is not null && node.Runs?.Guard.Doubt is null)
            == _cluster.Forms.Nodes && catalog.Placements.Values.All(placement => placement.Replicas.Count >= 3
                && placement.Replicas.All(replica => !replica.Leaving && Running.Any(node => node.Id == replica.Node
                    && node.LogOf(placement.Group)?.Members.Voters.Contains(replica.Replica) == true)));
    }
}
