using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Log;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Hosting;

/// <summary>A replica that a split creates from a copy of its parent's state.</summary>
/// <param name="Start">The split's position, after which the child's log begins, and its voters.</param>
/// <param name="Parent">The parent's state. It has applied everything before the split, and applies no more until the
/// child is created.</param>
/// <param name="Entry">The child's part of the split.</param>
public sealed record ChildReplica(ReplicaIdentity Identity, LogStart Start, PartitionState Parent, LogEntry Entry)
{
    /// <summary>Whether the child has been created before. A crash can make the parent apply its split again.</summary>
    public bool IsKnownTo(ILogStore store)
        => GroupLog.FindIdentity(store, Identity.Group) is not null || GroupLog.IsRetired(store, Identity);

    /// <summary>Turns the copy into the child's state, makes it durable, and closes it.</summary>
    public void Initialize(IStorageEngine copy, TimeProvider time)
    {
        using PartitionState state = new(Identity.Group, copy, time, faults: null);
        state.Apply([Entry], stackalloc ApplyVerdict[1]);
        Invariant.That(state.Meta.OriginIndex == Entry.Index);
        state.Flush();
    }
}
