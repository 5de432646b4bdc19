namespace DynaCluster.Model;

/// <summary>
/// Adapts the timers of <see cref="Limits"/> to the distance between a cluster's nodes. All nodes of a cluster must
/// have the same timing, because a leader's lease relies on the promises of its voters (hazard G4).
/// </summary>
public sealed class ClusterTiming
{
    private readonly int _factor;
    private readonly TimeSpan _roundTripMax;

    private ClusterTiming(int factor, TimeSpan roundTripMax) => (_factor, _roundTripMax) = (factor, roundTripMax);

    /// <summary>For nodes in the zones of one region.</summary>
    public static ClusterTiming Local { get; } = new(1, TimeSpan.Zero);

    /// <summary>For a stretch cluster, whose zones are regions.</summary>
    public static ClusterTiming Stretch { get; } = new(5, TimeSpan.FromMilliseconds(300));

    public bool IsStretched => _factor > 1;

    public int EntriesInFlightMax => IsStretched ? Limits.StretchedInFlightMax : Limits.EntriesInFlightMax;

    public int EntriesRequestsInFlightMax
        => IsStretched ? Limits.StretchedInFlightMax : Limits.EntriesRequestsInFlightMax;

    /// <param name="stretchZones">Empty for the cluster of a region.</param>
    public static ClusterTiming Of(IReadOnlyCollection<string> stretchZones)
        => stretchZones.Count > 0 ? Stretch : Local;

    /// <summary>Converts a duration that must keep its proportion to the election timeout.</summary>
    public TimeSpan Scale(TimeSpan local) => _factor * local;

    /// <summary>Converts the timeout of an exchange that takes a known number of round trips.</summary>
    public TimeSpan Extend(TimeSpan local, int roundTrips) => local + (roundTrips * _roundTripMax);
}
