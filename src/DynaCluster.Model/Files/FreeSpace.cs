namespace DynaCluster.Model.Files;

/// <summary>
/// The free space on a node's data disk, compared with the reserve that is kept for deletes, flushes and compactions.
/// The properties say what each level stops. <c>ClusterDisks</c> adds the disks of the other nodes. Thread-safe.
/// </summary>
public class FreeSpace
{
    protected FreeSpace()
    {
    }

    /// <summary>For a disk that holds no replicas, and so has no reserve to protect.</summary>
    public static FreeSpace Unlimited { get; } = new();

    /// <summary>As of the last measurement.</summary>
    public virtual long FreeBytes => long.MaxValue;

    public virtual long ReserveBytes => 0;

    /// <summary>At most twice the reserve is free. An archive or buckets on this disk reject new files, and jobs use no
    /// scratch files. The node's groups stop keeping changes for a lagging archive or Kinesis stream, and for a stream
    /// retention above 24 hours.</summary>
    public virtual bool IsLow => IsNearlyFull || FreeBytes <= 2 * ReserveBytes;

    /// <summary>Less than the reserve is free. The node declines leadership if another node has space, and a group
    /// rejects writes that add data unless a quorum has space. Stores are neither verified nor rebuilt, and they are
    /// flushed and compacted sooner. Reads and deletes continue.</summary>
    public virtual bool IsNearlyFull => false;

    /// <summary>Less than half of the reserve is free. Leaders send no entries to this node's replicas while all
    /// other replicas have space.</summary>
    public bool IsCritical => IsNearlyFull && FreeBytes < ReserveBytes / 2;

    /// <summary>The free space above the reserve; negative if there is none.</summary>
    public long RoomBytes => IsNearlyFull ? -1 : FreeBytes - ReserveBytes;

    /// <summary>The size of the largest snapshot that the node fetches.</summary>
    public long SnapshotBytesMax => IsNearlyFull ? FreeBytes / 2 : FreeBytes - (ReserveBytes / 2);

    /// <summary>Called when a write has found the disk full, before its store is reopened.</summary>
    public virtual void NoteFull()
    {
    }
}
