using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Does only what a person does to a cluster with a controller: gives a node a new disk, requests splits,
/// drains and replacements, and cancels them. With five nodes or more, it also changes the number of replicas. It
/// starts when it is created.</summary>
internal sealed class Administrator : IClusterOperator
{
    private const int SplitsMax = 4;
    private const int AbsenceMillisecondsMax = 8000;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_delayWindow = TimeSpan.FromSeconds(1);

    /// <summary>Several times the longest backoff of the controller.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromMinutes(2);

    /// <summary>A delayed request can begin a task until this long after the faults.</summary>
    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(2);

    private readonly SimulatedCluster _cluster;
    private readonly Connection _connection;
    private readonly HashSet<uint> _checked = [];
    private readonly Task _replacing;
    private readonly Task _requesting;
    private bool _isSettling;
    private bool _isStopping;

    public Administrator(SimulatedCluster cluster, Connection connection)
    {
        (_cluster, _connection) = (cluster, connection);
        _replacing = Task.WhenAll(ReplaceDisksAsync(), CheckDrainsAsync());
        _requesting = cluster.Forms.Elastic is null ? Task.CompletedTask : RequestTasksAsync();
    }

    private Random Random => _cluster.World.Random;

    private bool Resizes => _cluster.Forms is { Nodes: >= 5, Elastic: not null };

    /// <summary>Every task that can finish must finish. When the others are cancelled, every group must have its
    /// replicas where the catalog places them.</summary>
    public async Task SettleAsync(Task faults)
    {
        (_isSettling, _cluster.HasLargeGroups) = (true, false);
        await Task.WhenAll(faults, _requesting);
        ControlProgress progress = new(_cluster);
        if (!Resizes) // otherwise a drain and a change of replicas can wait for each other's nodes
        {
            await RequireAsync(catalog => Task.FromResult(progress.FindUnfinishedTask(catalog)));
        }

        await RequireAsync(async catalog =>
        {
            foreach (ulong node in catalog.Nodes.Keys.Where(node => IsDraining(catalog, node)))
            {
                await ChangeAsync(new() { Cancel = catalog.Cluster.Tasks.Last(task => task.Node == node).Id });
            }

            return progress.FindUnfinishedTask(catalog) ?? progress.FindUnsettledGroup(catalog);
        });
    }

    public Task StopAsync()
    {
        _isStopping = true;
        return _replacing;
    }

    private static bool IsDraining(CatalogSnapshot catalog, ulong node)
        => catalog.Nodes.GetValueOrDefault(node) is { State: NodeState.Active, Evacuation: Evacuation.Draining };

    private async Task RequireAsync(Func<CatalogSnapshot, Task<string?>> findProblem)
    {
        long begun = _cluster.World.Now;
        for (long solved = begun; _cluster.World.Now - solved < s_quiet.Ticks; await PauseAsync(s_pause))
        {
            if (await findProblem(_cluster.NewestCatalog) is not { } problem)
            {
                continue;
            }

            solved = _cluster.World.Now;
            if (solved - begun > s_settling.Ticks)
            {
                _cluster.Found(
                    Checker.Tasks, $"{s_settling} after the faults, {problem}{Environment.NewLine}{_cluster}");
                return;
            }
        }
    }

    private Task PauseAsync(TimeSpan pause) => Task.Delay(pause, _cluster.World.Time);

    private Task<CatalogResponse?> ChangeAsync(TopologyChange change)
        => _connection.ChangeCatalogAsync(new CatalogRequest { Topology = change });

    private async Task RequestTasksAsync()
    {
        int pace = (_cluster.Nodes.Count == 1 ? 300 : 1000) << Random.Next(3);
        while (!_isSettling)
        {
            await PauseAsync(TimeSpan.FromMilliseconds(Random.Next(pace)));
            if (ChooseChange(await _connection.CatalogAsync(revisionMin: 0)) is { } change)
            {
                CatalogResponse? response = await ChangeAsync(change);
                _cluster.World.Trace.Add($"the administrator requests {change}: {response?.ErrorMessage ?? "unknown"}");
                if (change.Begin is { Kind: ClusterTaskKind.Split })
                {
                    _cluster.Delays.Begin(s_delayWindow);
                }
            }
        }
    }

    /// <summary>It does not check first whether a drain is possible, so some tasks wait until they are cancelled.
    /// </summary>
    private TopologyChange? ChooseChange(CatalogSnapshot catalog)
    {
        ulong[] nodes = [.. catalog.Nodes.Values.Where(static one => one.State == NodeState.Active)
            .Select(static one => one.Id).Order()];
        ClusterTask? evacuation = catalog.Cluster.Tasks.LastOrDefault(task => IsDraining(catalog, task.Node));
        if (Resizes && Random.Next(3) == 0)
        {
            return new() { Begin = new() { Kind = ClusterTaskKind.Replicas, Replicas = Random.Next(3) > 0 ? 5u : 3u } };
        }

        if (nodes.Length == 1 || Random.Next(3) == 0)
        {
            int splits = catalog.Cluster.Tasks.Count(static task => task.Kind == ClusterTaskKind.Split);
            return splits < SplitsMax ? new() { Begin = ChooseSplit(catalog) } : null;
        }

        if (evacuation is not null && Random.Next(8) > 0)
        {
            bool cancels = evacuation.State == ClusterTaskState.Done || Random.Next(3) == 0;
            return cancels ? new() { Cancel = evacuation.Id } : null;
        }

        Random.Shuffle(nodes);
        return new()
        {
            Begin = Random.Next(4) > 0
                ? new ClusterTask { Kind = ClusterTaskKind.Drain, Node = nodes[0] }
                : new ClusterTask { Kind = ClusterTaskKind.Replace, Node = nodes[0], Replacement = nodes[1] },
        };
    }

    private ClusterTask ChooseSplit(CatalogSnapshot catalog)
    {
        (uint group, ulong low, ulong high) = catalog.Map!.At(Random.Next(catalog.Map.Count));
        ulong tenths = (ulong)Random.Next(10); // 0 lets the controller choose
        return new ClusterTask
        {
            Kind = ClusterTaskKind.Split,
            Group = group,
            Hash = tenths == 0 ? 0 : low + ((high - low) / 10 * tenths),
        };
    }

    /// <summary>A person turns a node off when its drain is reported as done.</summary>
    private async Task CheckDrainsAsync()
    {
        while (!_isStopping && _cluster.Forms.Elastic is not null)
        {
            await PauseAsync(s_pause);
            CatalogSnapshot catalog = _cluster.NewestCatalog;
            foreach (SimulatedNode node in _cluster.Nodes.Where(node => IsDraining(catalog, node.Id)
                && catalog.Cluster.Tasks.Last(task => task.Node == node.Id) is { State: ClusterTaskState.Done } task
                && _checked.Add(task.Id)))
            {
                foreach (uint group in
                    _cluster.Groups.Where(one => _cluster.Watch.Voters.IsNeeded(one, node.ReplicaIdOf(one))))
                {
                    _cluster.Found(Checker.Tasks, $"node {node.Number} is drained, but still votes in group {group}");
                }
            }
        }
    }

    /// <summary>The node returns empty at its old address, sometimes only after the controller has noticed its absence.
    /// The next disk may be lost once no group has a replica on the old one.</summary>
    private async Task ReplaceDisksAsync()
    {
        while (!_isStopping)
        {
            await PauseAsync(s_pause);
            if (_cluster.Lost is not { } node)
            {
                continue;
            }

            await Operator.NoticeDamageAsync(_cluster, node);
            node.LoseDisk();
            await PauseAsync(TimeSpan.FromMilliseconds(Random.Next(3) == 0 ? Random.Next(AbsenceMillisecondsMax) : 0));
            node.Return();
            while (!_isStopping && !IsRepaired(node, _cluster.NewestCatalog))
            {
                await PauseAsync(s_pause);
            }

            _cluster.Lost = null;
        }
    }

    private bool IsRepaired(SimulatedNode node, CatalogSnapshot catalog)
        => catalog.Nodes.ContainsKey(node.Id) && _cluster.Groups.All(group
            => catalog.Placements.ContainsKey(group) && _cluster.Watch.Voters.VotersOf(group)
                .All(voter => _cluster.Nodes.Any(other => other.ReplicaIdOf(group) == voter)));
}
