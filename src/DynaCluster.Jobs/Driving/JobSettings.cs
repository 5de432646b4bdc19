namespace DynaCluster.Jobs.Driving;

/// <summary>The intervals and sizes of the jobs; tests and the simulator use smaller ones.</summary>
public sealed record JobSettings
{
    /// <summary>The base for the short intervals: polls, progress notes and the first retry.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The base for the long intervals: catalog files, the expiry of records and retries of base copies.
    /// </summary>
    public TimeSpan Period { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>A running cluster writes a catalog file within this time.</summary>
    public TimeSpan SilenceOfStopped => (2 * Period) + (5 * Tick);

    /// <summary>A journal that is further behind is late. An idle group writes a file every five intervals.</summary>
    public TimeSpan StaleAge => (6 * Period) + TimeSpan.FromMinutes(1);

    /// <summary>The shortest time between two base copies of a table, and the time between sweeps of the archive.
    /// </summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How often a table's point-in-time recovery is verified against the table.</summary>
    public TimeSpan VerifyInterval { get; init; } = TimeSpan.FromDays(7);

    /// <summary>The work of a node that is unreachable for this long is taken over.</summary>
    public TimeSpan TakeoverDelay { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan RequestDeadline { get; init; } = TimeSpan.FromSeconds(25);

    /// <summary>The uncompressed size of a data file, and of one part of a journal file. A smaller journal is no reason
    /// for a new base copy.</summary>
    public long FileBytes { get; init; } = 8 * 1024 * 1024;
}
