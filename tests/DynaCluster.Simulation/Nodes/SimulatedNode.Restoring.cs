using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Simulation.Nodes;

/// <summary>States that come from another node in place of log entries.</summary>
public sealed partial class SimulatedNode
{
    private readonly SortedDictionary<uint, GroupSnapshot> _fetched = [];
    private int _folders;

    /// <summary>Its disk is new and there are no replicas for it yet: it must not start.</summary>
    public bool IsGone { get; private set; }

    /// <summary>While it is set, the node cannot fetch a snapshot, so damage is not repaired.</summary>
    public bool RefusesSnapshots { get; set; }

    /// <summary>States of groups that began with another node's.</summary>
    public int SnapshotCount { get; private set; }

    /// <summary>A copy of a group's state as it is applied now; null: it does not serve, or nothing is
    /// applied.</summary>
    public GroupSnapshot? Copy(uint group)
    {
        if (Serving?.CopyState(group) is not var (position, engine))
        {
            return null;
        }

        using PartitionState state = new(group, engine, _world.Time, faults: null);
        Membership? members = state.Membership is { } stored
            ? Membership.Decode(stored.Payload.Span)
            : _cluster.Founding(group);
        return members is null ? null : new GroupSnapshot(new LogStart(position, members), engine);
    }

    /// <summary>The next life begins with this state, whatever the disk holds of the group.</summary>
    public void Fetch(uint group, GroupSnapshot snapshot) => _fetched[group] = snapshot;

    /// <summary>A new disk: whatever this node held is gone, and who held it is nobody any more.</summary>
    public void LoseDisk()
    {
        Kill();
        _fetched.Clear();
        _retired.Clear();
        ForgetCluster();
        Disk.Empty();
        IsGone = true;
    }

    /// <summary>From its next life on the node holds this replica, which begins with the state of another.</summary>
    public void Replace(ReplicaIdentity replica, GroupSnapshot snapshot)
    {
        _replicas[replica.Group] = replica;
        Fetch(replica.Group, snapshot);
    }

    /// <summary>Every group has a new replica here.</summary>
    public void Return()
    {
        IsGone = false;
        Start();
    }

    /// <summary>It joins later, with new replicas.</summary>
    internal void StayAway() => IsGone = true;

    internal string NextFolder() => $"fetched-{++_folders}";

    internal async Task InstallAsync(NodeLog log, ReplicaIdentity replica, GroupSnapshot snapshot, string folder)
    {
        Disk.Store(replica.Group, folder, snapshot.State.Copy());
        await GroupLog.InstallAsync(log, replica, snapshot.Start, folder);
        SnapshotCount++;
        _world.Trace.Add($"node {Number} begins group {replica.Group} at {snapshot.Start.Position}");
    }

    private async Task RestoreAsync(NodeLog log)
    {
        foreach (ReplicaIdentity retired in _retired.Where(one => !GroupLog.IsRetired(log.Store, one)).ToArray())
        {
            await GroupLog.RetireAsync(log, retired);
        }

        foreach ((uint group, GroupSnapshot snapshot) in _fetched.ToArray())
        {
            LogStart? start = LogStart.Decode(log.Store.ReadMetadata(group, LogMetadataKey.Start));
            if (start is null || GroupLog.IsRetired(log.Store, group)
                || start.Position.Index < snapshot.Start.Position.Index)
            {
                await InstallAsync(log, _replicas[group], snapshot, NextFolder());
            }

            _fetched.Remove(group);
        }
    }
}

/// <param name="State">What is applied up to the start's place.</param>
public sealed record GroupSnapshot(LogStart Start, MemoryEngine State);
