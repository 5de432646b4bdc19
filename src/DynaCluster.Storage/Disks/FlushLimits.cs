namespace DynaCluster.Storage.Disks;

/// <summary>The thresholds at which a group's state is flushed without an explicit request.</summary>
public sealed record FlushLimits
{
    /// <summary>Unflushed bytes of one group.</summary>
    public long GroupBytesMax { get; init; } = 64L * 1024 * 1024;

    /// <summary>Unflushed bytes of all groups of the process together; the largest is flushed first.</summary>
    public long TotalBytesMax { get; init; } = 128L * 1024 * 1024;

    /// <summary>The groups that may be flushed at the same time.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>How long a write may stay unflushed.</summary>
    public TimeSpan AgeMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Replaces <see cref="AgeMax"/> while the disk is nearly full, because the space of deleted items is reclaimed
    /// only after a flush.
    /// </summary>
    public TimeSpan ScarceAgeMax { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Replaces <see cref="AgeMax"/> for a state with many deletions.</summary>
    public TimeSpan DeletionAgeMax { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How often sizes and ages are checked.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMilliseconds(200);
}
