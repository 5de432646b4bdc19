namespace DynaCluster.Node.Recovery;

/// <summary>How often a group's leader writes journal markers; tests use shorter times.</summary>
public sealed record JournalTimes
{
    /// <summary>
    /// The time between markers while recorded tables change. It bounds the changes that are lost if the whole cluster
    /// is lost.
    /// </summary>
    public TimeSpan MarkerInterval { get; init; } = TimeSpan.FromMinutes(1);

    public TimeSpan IdleMarkerInterval => 5 * MarkerInterval;

    /// <summary>While disk space is low, recorded tables reject writes once a marker has waited this long.</summary>
    public TimeSpan ArchiveGrace => MarkerInterval / 6 > ArchiveGraceMin ? MarkerInterval / 6 : ArchiveGraceMin;

    /// <summary>Even a healthy archive needs some time for the first upload after a start.</summary>
    public TimeSpan ArchiveGraceMin { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan PollInterval => MarkerInterval / 60 > PollIntervalMin ? MarkerInterval / 60 : PollIntervalMin;

    public TimeSpan PollIntervalMin { get; init; } = TimeSpan.FromMilliseconds(100);
}
