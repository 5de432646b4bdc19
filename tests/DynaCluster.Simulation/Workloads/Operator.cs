using DynaCluster.Consensus;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Replaces the controller in a scripted cluster: brings snapshots to replicas that are too far behind, and
/// puts new replicas, with new ids, in the place of those of a node whose disk is gone.
/// </summary>
public sealed class Operator(SimulatedCluster cluster)
{
    private const int TriesMax = 20;
    private const int JoinMillisecondsMax = 3000;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan s_persistence = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly SimulatedWorld _world = cluster.World;
    private bool _ending;

    private bool IsReplacing => cluster.Lost is not null && !cluster.Forms.KeepsIdentities;

    /// <summary>Ends the work; what is begun is brought to its end.</summary>
    public void End() => _ending = true;

    public Task RunAsync() => Task.WhenAll(RestoreAsync(), ReplaceAsync());

    /// <summary>Moves a replica to a node that has none of its group. The caller makes sure that no disk is lost.
    /// </summary>
    public async Task MoveAsync(uint group, SimulatedNode from)
    {
        SimulatedNode to = cluster.Nodes.First(node => node.ReplicaIdOf(group) == 0);
        _world.Trace.Add($"group {group} moves from node {from.Number} to node {to.Number}");
        await ReplaceAsync(from.ReplicaOf(group), await AddReplicaAsync(group, to));
        from.Retire(group);
        cluster.MoveCount++;
    }

    internal async Task<ReplicaIdentity> AddReplicaAsync(uint group, SimulatedNode node)
    {
        GroupSnapshot snapshot = await SnapshotAsync(group);
        node.Kill();
        node.Replace(cluster.NewReplica(group, node.Number), snapshot);
        node.Start();
        return node.ReplicaOf(group);
    }

    /// <summary>A founder whose parent has passed the split by a snapshot, or has moved away, needs a snapshot too.
    /// </summary>
    private void SupplyFounders()
    {
        foreach ((GroupSplit split, SplitFounder founder) in
            cluster.Ring.Splits.SelectMany(static one => one.Founders, static (one, founder) => (one, founder)))
        {
            SimulatedNode node = cluster.Nodes[(int)founder.Node];
            if (node.ReplicaIdOf(split.Child) == founder.Replica
                && node.Serving?.Logs.ContainsKey(split.Child) == false
                && (node.ReplicaIdOf(split.Parent) != founder.ParentReplica
                    || node.AppliedIndex(split.Parent) >= split.Index)
                && cluster.Copy(split.Child) is { } snapshot)
            {
                node.Kill();
                node.Fetch(split.Child, snapshot);
                node.Start();
            }
        }
    }

    /// <summary>How long a group rests before a new node joins; a lost one is replaced at once.</summary>
    private TimeSpan NextDelay(SimulatedNode node)
        => node.LifeCount == 0 ? TimeSpan.FromMilliseconds(_world.Random.Next(JoinMillisecondsMax)) : TimeSpan.Zero;

    private Task PauseAsync() => Task.Delay(s_pause, _world.Time);

    private async Task RestoreAsync()
    {
        while (!_ending || IsReplacing)
        {
            await PauseAsync();
            SupplyFounders();
            foreach (((uint group, ulong replica), BehindReport report) in cluster.Behind.ToArray())
            {
                if (_world.Now - report.Last > s_pause.Ticks)
                {
                    cluster.Behind.Remove((group, replica));
                }
                else if (report.Last - report.First > s_persistence.Ticks)
                {
                    cluster.Behind.Remove((group, replica));
                    Restore(group, replica, report.Start);
                }
            }
        }
    }

    private void Restore(uint group, ulong replica, long start)
    {
        SimulatedNode? node = cluster.Nodes.FirstOrDefault(n => n.ReplicaIdOf(group) == replica);
        if (node?.LogOf(group) is { } log && log.CommitIndex < start
            && cluster.Copy(group) is { } snapshot && snapshot.Start.Position.Index >= start)
        {
            _world.Trace.Add($"group {group} of node {node.Number} is behind {start}");
            node.Kill();
            node.Fetch(group, snapshot);
            node.Start();
        }
    }

    private async Task ReplaceAsync()
    {
        while (!_ending || IsReplacing)
        {
            await PauseAsync();
            if (IsReplacing && cluster.Lost is { } node)
            {
                await Task.Delay(NextDelay(node), _world.Time);
                await NoticeDamageAsync(cluster, node);
                node.LoseDisk();
                await ReplaceAsync(node);
                cluster.NextJoins();
            }
        }
    }

    /// <summary>A log that is damaged must not open.</summary>
    internal static async Task NoticeDamageAsync(SimulatedCluster cluster, SimulatedNode node)
    {
        long begun = cluster.World.Now;
        while (node.Disk.IsDamaged && node.IsAlive)
        {
            await Task.Delay(s_pause, cluster.World.Time);
            if (cluster.World.Now - begun > s_patience.Ticks)
            {
                cluster.Found(Checker.Liveness, $"node {node.Number} lives on with a damaged log");
                return;
            }
        }
    }

    private async Task ReplaceAsync(SimulatedNode node)
    {
        List<(ReplicaIdentity Old, ReplicaIdentity New)> replaced = [];
        while (node.DataGroups.Prepend(0U).Except(replaced.Select(static one => one.Old.Group)).ToArray()
            is [var group, ..]) // a split may add one meanwhile
        {
            GroupSnapshot snapshot = await SnapshotAsync(group);
            replaced.Add((node.ReplicaOf(group), cluster.NewReplica(group, node.Number)));
            node.Replace(replaced[^1].New, snapshot);
        }

        node.Return();
        await Task.WhenAll(replaced.Select(pair => ReplaceAsync(pair.Old, pair.New)));
        while (cluster.Vacancies.TryDequeue(out ReplicaIdentity? vacant))
        {
            await ReplaceAsync(vacant, await AddReplicaAsync(vacant.Group, node));
        }

        _world.Trace.Add($"node {node.Number} has new replicas");
    }

    /// <summary>Four voters for a while, or two: both are right. While the lost one counts as a voter that may not have
    /// applied the newest membership, no other change is: then it goes first.</summary>
    private async Task ReplaceAsync(ReplicaIdentity old, ReplicaIdentity fresh)
    {
        bool isAdded = _world.Random.Next(2) == 0 && await AddVoterAsync(fresh, TriesMax);
        await RemoveVoterAsync(old);
        if (!isAdded)
        {
            await AddVoterAsync(fresh);
        }
    }

    internal Task<bool> AddVoterAsync(ReplicaIdentity fresh, int triesMax = int.MaxValue)
        => ChangeAsync(fresh.Group, log => log.AddVoterAsync(fresh.Replica, CancellationToken.None), triesMax);

    internal Task RemoveVoterAsync(ReplicaIdentity old) => ChangeAsync(old.Group, log =>
    {
        if (log.LeaderReplica == old.Replica)
        {
            log.Depose(); // a leader does not remove itself
        }

        return log.RemoveVoterAsync(old.Replica, CancellationToken.None);
    });

    private async Task<GroupSnapshot> SnapshotAsync(uint group)
    {
        while (true)
        {
            if (cluster.Copy(group) is { } snapshot)
            {
                return snapshot;
            }

            await PauseAsync();
        }
    }

    /// <summary>Asks whoever leads until the change is committed.</summary>
    /// <returns>False: it was not after that many tries.</returns>
    private async Task<bool> ChangeAsync(
        uint group, Func<SimulatedLog, ValueTask<MembershipRefusal>> change, int triesMax = int.MaxValue)
    {
        for (int tries = 0; tries < triesMax; tries++)
        {
            await PauseAsync();
            if (cluster.LeaderOf(group) is not { } leader)
            {
                continue;
            }

            try
            {
                bool isDone = await leader.Process.CallAsync(async () => await change(leader.Log) switch
                {
                    MembershipRefusal.None => true,

                    // Made by an earlier try: committed when what the log holds now is.
                    MembershipRefusal.NotOneVoter => await leader.Log.IsCommittedAsync(leader.Log.LastIndex),
                    _ => false,
                });
                if (isDone)
                {
                    return true;
                }
            }
            catch (ProcessLostException)
            {
                // Asked again, of the next leader.
            }
        }

        return false;
    }
}
