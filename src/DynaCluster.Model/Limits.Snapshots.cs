namespace DynaCluster.Model;

/// <summary>Limits for copying a replica from a snapshot.</summary>
public static partial class Limits
{
    /// <summary>The default of --transfer-rate. It grows from four processors on, up to half of a 10 Gbit/s link.
    /// </summary>
    public static long TransferBytesPerSecondFor(int processors) => Math.Clamp(processors, 4, 24) * 25L * 1024 * 1024;

    /// <summary>The entries by which a learner may lag when it becomes a voter.</summary>
    public const int CatchUpLagMax = 1024;

    /// <summary>The interval between checks of whether a voter needs a snapshot.</summary>
    public static readonly TimeSpan MaintenancePause = TimeSpan.FromMilliseconds(200);

    /// <summary>An unwanted voter that has not applied the last change of voters for this long is removed before
    /// others are added. A voter that hears no leader for this long checks whether it was removed.</summary>
    public static readonly TimeSpan VoterSilenceMax = TimeSpan.FromSeconds(3);
}
