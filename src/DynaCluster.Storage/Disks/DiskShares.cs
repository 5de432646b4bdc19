using DynaCluster.Model;

namespace DynaCluster.Storage.Disks;

/// <summary>
/// Divides disk space among the components that need it, so that they all fit on a small disk too. From 8 GiB up, only
/// the reserve and the maximum compaction size grow with the disk.
/// </summary>
/// <param name="Room">The bytes that the data may occupy; see <see cref="DiskSpace.Room"/>.</param>
public sealed record DiskShares(long Room)
{
    private const long Mebibyte = 1024 * 1024;
    private const long ReserveBytesLeast = 1024 * Mebibyte;
    private const long RoomForAll = 8 * ReserveBytesLeast;
    private const long Step = Mebibyte / 2;
    private const long BallastBytesMax = 64 * Mebibyte;

    /// <summary>Of a disk that is large enough for everything.</summary>
    public static DiskShares Ample { get; } = new(long.MaxValue);

    /// <summary>Kept free for deletes, flushes and compactions. These take the same room on every large disk; a small
    /// one gives a quarter, and the parts below take less of it.</summary>
    public long ReserveBytes => Math.Max(Room / 20, Math.Min(Room / 4, ReserveBytesLeast));

    /// <summary>A file of the log. About ten of them exist.</summary>
    public int LogSegmentBytes => (int)Math.Max(Share(Limits.LogSegmentBytes), Mebibyte);

    /// <summary>The most that one of the 16 files of the audit log may take.</summary>
    public long AuditFileBytes => Math.Max(Room / 512, Step / 4);

    /// <summary>The space that all running compactions together may take.</summary>
    public long CompactionSpace => Room / 8;

    /// <summary>Small flushes also keep the log short, which holds everything that is not flushed.</summary>
    public FlushLimits Flushing
    {
        get
        {
            FlushLimits limits = new();
            return limits with
            {
                GroupBytesMax = Share(limits.GroupBytesMax),
                TotalBytesMax = Share(limits.TotalBytesMax),
            };
        }
    }

    /// <summary>The ballast is part of the reserve, and a small part: the rest has to be free when it is given
    /// up.</summary>
    public static long BallastBytes(long reserve) => Math.Min(reserve / 4, BallastBytesMax);

    /// <summary>Of what a part takes on a large disk.</summary>
    public long Share(long bytes)
    {
        double part = Math.Min(1, Room / (double)RoomForAll);
        return Math.Max((long)(bytes * part) / Step, 1) * Step;
    }
}
