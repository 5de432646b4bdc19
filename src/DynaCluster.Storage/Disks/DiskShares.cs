using DynaCluster.Model;

namespace DynaCluster.Storage.Disks;

/// <summary>
/// Divides disk space among the components that need it, so that they all fit on a small disk too. From 8 GiB up, only
/// the reserve, the unflushed writes and the maximum compaction size grow with the disk.
/// </summary>
/// <param name="Room">The bytes that the data may occupy; see <see cref="DiskSpace.Room"/>.</param>
public sealed record DiskShares(long Room)
{
    private const long Mebibyte = 1024 * 1024;
    private const long LargeDiskReserveBytesMin = 1024 * Mebibyte;
    private const long LargeDiskBytes = 8 * LargeDiskReserveBytesMin;
    private const long StepBytes = Mebibyte / 2;
    private const long BallastBytesMax = 64 * Mebibyte;

    /// <summary>The shares of a disk that is large enough for every component.</summary>
    public static DiskShares Ample { get; } = new(long.MaxValue);

    /// <summary>
    /// The space that is kept free for deletes, flushes and compactions: 5% of the disk, but at least 1 GiB, because
    /// these need the same space on every large disk. A small disk reserves a quarter, and the shares below shrink to
    /// fit.
    /// </summary>
    public long ReserveBytes => Math.Max(Room / 20, Math.Min(Room / 4, LargeDiskReserveBytesMin));

    /// <summary>The size of one log segment. About ten segments exist.</summary>
    public int LogSegmentBytes => (int)Math.Max(Share(Limits.LogSegmentBytes), Mebibyte);

    /// <summary>The most that one of the 16 files of the audit log may take.</summary>
    public long AuditFileBytes => Math.Max(Room / 512, StepBytes / 4);

    /// <summary>What a large machine may leave unflushed beyond <see cref="Flushing"/>. It takes space in the log, and
    /// again when it is flushed.</summary>
    public long ExtraUnflushedBytes => Math.Max(0, Room - LargeDiskBytes) / 128;

    /// <summary>The space that all running compactions together may take.</summary>
    public long CompactionSpace => Room / 8;

    /// <summary>
    /// The flush limits for this disk. Small flushes also keep the log short, because the log retains everything that
    /// is not flushed.
    /// </summary>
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

    /// <summary>
    /// The size of the ballast. It is only a small part of the reserve, because the rest of the reserve must be free
    /// when the ballast is released.
    /// </summary>
    public static long BallastBytes(long reserve) => Math.Min(reserve / 4, BallastBytesMax);

    /// <summary>Scales the bytes that a component uses on a large disk down to this disk.</summary>
    public long Share(long bytes)
    {
        double fraction = Math.Min(1, Room / (double)LargeDiskBytes);
        return Math.Max((long)(bytes * fraction) / StepBytes, 1) * StepBytes;
    }
}
