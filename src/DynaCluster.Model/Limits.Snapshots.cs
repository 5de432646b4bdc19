namespace DynaCluster.Model;

/// <summary>Limits for copying a replica from a snapshot.</summary>
public static partial class Limits
{
    /// <summary>The default limit of the total rate at which a node sends snapshots.</summary>
    public const long SnapshotBytesPerSecond = 100L * 1024 * 1024;

    /// <summary>The entries by which a learner may lag when it becomes a voter.</summary>
    public const int CatchUpLagMax = 1024;

    /// <summary>The pause between fetches of a learner that has caught up.</summary>
    public static readonly TimeSpan LearnerPause = TimeSpan.FromMilliseconds(50);

    /// <summary>The interval between checks of whether a voter needs a snapshot.</summary>
    public static readonly TimeSpan MaintenancePause = TimeSpan.FromMilliseconds(200);

    /// <summary>The delay between attempts to fetch from another node. It doubles on failure, with jitter.</summary>
    public static readonly TimeSpan FetchDelayFirst = TimeSpan.FromMilliseconds(100);
    public static readonly TimeSpan FetchDelayMax = TimeSpan.FromSeconds(10);

    /// <summary>The interval between checks of whether the set of voters should change.</summary>
    public static readonly TimeSpan VoterPause = TimeSpan.FromMilliseconds(200);

    /// <summary>An unwanted voter that has not applied the last change of voters for this long is removed before
    /// others are added. A voter that hears no leader for this long checks whether it was removed.</summary>
    public static readonly TimeSpan VoterSilenceMax = TimeSpan.FromSeconds(3);

    /// <summary>A change of voters that takes longer times out and is evaluated again.</summary>
    public static readonly TimeSpan VoterChangeDuration = TimeSpan.FromSeconds(5);
}
