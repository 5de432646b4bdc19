using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Replicas that a split creates, and replicas that move away.</summary>
public sealed partial class SimulatedNode
{
    private readonly List<ReplicaIdentity> _retired = [];
    private readonly Dictionary<uint, List<string>> _childRecords = [];

    /// <summary>The data groups of which the node should have a replica.</summary>
    public IReadOnlyList<uint> DataGroups => [.. _replicas.Keys.Where(static group => group > 0)];

    /// <summary>Restarts the node without its replica of a group.</summary>
    public void Retire(uint group)
    {
        Kill();
        _retired.Add(_replicas[group]);
        _replicas.Remove(group);
        _fetched.Remove(group);
        Start();
        CheckMajorities(group);
    }

    /// <summary>After a replica was retired, a majority must still have the items of every group.</summary>
    private void CheckMajorities(uint retired)
    {
        foreach (uint group in _cluster.DataGroups)
        {
            int voters = _cluster.Forms.HasController
                ? Math.Min(ZoneRule.Three, _cluster.Watch.Voters.VotersOf(group).Count)
                : _cluster.Forms.Nodes;
            if (2 * _cluster.Nodes.Count(node => node == _cluster.Lost || node.HasItemsOf(group)) <= voters)
            {
                _cluster.Found(
                    Checker.Splits,
                    $"node {Number} gave up group {retired}, and only a minority has the items of {group}");
            }
        }
    }

    /// <summary>Whether the disk has the group's state, or the parent from which the node will create it.</summary>
    private bool HasItemsOf(uint group) => (_cluster.Forms.HasController || ReplicaIdOf(group) != 0)
        && (Disk.HasState(group) || _fetched.ContainsKey(group) || _cluster.Ring.Splits.Any(split =>
            split.Child == group && split.Founders.Any(one => one.ParentReplica == ReplicaIdOf(split.Parent))));

    private Action WatchSplit(ReplicaIdentity parent, GroupSplit split, MemoryEngine engine, NodeLog log)
    {
        _cluster.NoteSplit(split);
        if (LogOf(split.Parent)?.Log.FindMembersAt(split.Index) is { } members
            && !members.Voters.SequenceEqual(split.Founders.Select(static one => one.ParentReplica).Order()))
        {
            _cluster.Found(Checker.Splits, $"the founders of group {split.Child} are not the voters of its parent");
        }

        List<string> before = RingChecker.RecordsOf(split.Parent, engine);
        return () =>
        {
            if (split.Founders.Any(one => one.ParentReplica == parent.Replica)
                && GroupLog.FindIdentity(log.Store, split.Child) is null && !GroupLog.IsRetired(log.Store, split.Child))
            {
                _cluster.Found(
                    Checker.Splits,
                    $"node {Number} deleted half of group {split.Parent} before the child was on its disk");
            }

            if (_childRecords.Remove(split.Child, out List<string>? child) && !before.Order(StringComparer.Ordinal)
                .SequenceEqual(RingChecker.RecordsOf(split.Parent, engine).Concat(child).Order(StringComparer.Ordinal)))
            {
                _cluster.Found(
                    Checker.Splits, $"the halves of group {split.Parent} differ from the whole at index {split.Index}");
            }

            _cluster.Ring.CheckOwnership(split.Parent, engine);
            if (_cluster.Forms.Elastic is { HasFaults: true } && _world.Random.Next(12) == 0)
            {
                _life?.Process.Post(_ => Restart(), null); // the split is applied, but not flushed
            }
        };
    }

    /// <summary>The disk is sometimes full, and the node sometimes dies after the links or after the log's record.
    /// </summary>
    private async Task<bool> CreateChildAsync(NodeLife life, NodeLog log, ChildReplica child)
    {
        if (child.IsKnownTo(log.Store))
        {
            return false;
        }

        ElasticForms forms = _cluster.Forms.Elastic!; // a group splits
        int fault = forms.HasFaults ? _world.Random.Next(12) : int.MaxValue;
        await forms.BeforeCreation(life);
        if (fault is 3 or 4 or 5)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(_world.Random.Next(3000)), life.Process.Time); // a slow disk
        }

        MemoryEngine copy = fault > 0 ? life.Engines[child.Parent.Group].Copy() : throw new IOException("Disk full");
        child.Initialize(copy, life.Process.Time);
        (uint group, string folder) = (child.Identity.Group, $"split-{++_folders}");
        _childRecords[group] = RingChecker.RecordsOf(group, copy);
        Disk.Store(group, folder, copy);
        async Task InstallAsync()
        {
            await PassAsync(life, dies: fault == 1);
            await GroupLog.InstallAsync(log, child.Identity, child.Start, folder);
            await PassAsync(life, dies: fault == 2);
        }

        Task installing = InstallAsync();
        await (forms.DeletesFirst ? Task.CompletedTask : installing);
        return true;
    }

    private Task PassAsync(NodeLife life, bool dies)
    {
        Task pause = Task.Delay(TimeSpan.FromMilliseconds(_world.Random.Next(1, 30)), life.Process.Time);
        if (dies)
        {
            Restart();
        }

        return pause;
    }

    private void Restart()
    {
        Kill();
        Start();
    }
}
