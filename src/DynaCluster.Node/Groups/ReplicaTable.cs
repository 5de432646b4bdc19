using System.Collections.Frozen;
using System.Collections.Immutable;

namespace DynaCluster.Node.Groups;

/// <summary>
/// The replicas that are open on this node, by group. The dictionary is replaced as a whole, so that requests can look
/// up a replica without a lock. Thread-safe.
/// </summary>
internal sealed class ReplicaTable
{
    private readonly Lock _gate = new();
    private volatile FrozenDictionary<uint, GroupReplica> _replicas = FrozenDictionary<uint, GroupReplica>.Empty;

    /// <summary>The replicas in ascending order of group.</summary>
    public IEnumerable<GroupReplica> All => _replicas.Values.OrderBy(static replica => replica.Group);

    public ImmutableArray<GroupReplica> Unordered => _replicas.Values;

    public GroupReplica? Find(uint group) => _replicas.GetValueOrDefault(group);

    /// <summary>Makes a replica available to requests, replacing any earlier replica of its group.</summary>
    public void Show(GroupReplica replica) => Change(replicas => replicas[replica.Group] = replica);

    public void Hide(uint group) => Change(replicas => replicas.Remove(group));

    private void Change(Action<Dictionary<uint, GroupReplica>> change)
    {
        lock (_gate)
        {
            var next = _replicas.ToDictionary();
            change(next);
            _replicas = next.ToFrozenDictionary();
        }
    }
}
