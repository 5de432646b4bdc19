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

    /// <summary>At most twice the reserve is free. An archive or buckets on this disk reject new backups and exports,
    /// and jobs that need scratch files fail. Unless a quorum has more space, a group rejects the writes of the tables
    /// whose changes wait for the archive or for Kinesis.</summary>
    public virtual bool IsLow => IsNearlyFull || FreeBytes <= 2 * ReserveBytes;

    /// <summary>Less than the reserve is free; this lasts until an eighth more is. The node declines leadership if
    /// another node has space, and receives no new replicas. Unless a quorum has space, a group rejects requests that
    /// add data, also from other regions, and pauses backfills. Stores are not verified, neither they nor the log get
    /// new keys, and they are flushed and compacted sooner. Reads continue, and so do deletes that free
    /// space.</summary>
    public virtual bool IsNearlyFull => false;

    /// <summary>Less than half of the reserve is free. The leader of a data group sends no entries to this node's
    /// replica, while at least two other replicas have space and none is leaving. An archive on this disk rejects
    /// journal and catalog files too.</summary>
    public virtual bool IsCritical => IsNearlyFull && FreeBytes < ReserveBytes / 2;

    /// <summary>The free space above the reserve; negative if there is none.</summary>
    public long RoomBytes => IsNearlyFull ? -1 : FreeBytes - ReserveBytes;

    /// <summary>The size of the largest snapshot that the node fetches.</summary>
    public long SnapshotBytesMax => IsNearlyFull ? FreeBytes / 2 : FreeBytes - (ReserveBytes / 2);

    /// <summary>Called when a store has found the disk full, before it is reopened. If the log cannot be written, the
    /// process ends.</summary>
    public virtual void NoteFull()
    {
    }
}
