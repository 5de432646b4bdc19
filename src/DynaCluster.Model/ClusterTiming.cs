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
    public static ClusterTiming Stretch { get; } = new(5, TimeSpan.FromMilliseconds(300))
    {
        EntriesInFlightMax = 64,
        EntriesRequestsInFlightMax = 64,
        GatherDurationMax = TimeSpan.FromMilliseconds(5),
        RenewsIdleLease = true,
        AwaitsShippingPosition = false,
    };

    /// <summary>Log entries appended by one sequencer that are not applied yet.</summary>
    public int EntriesInFlightMax { get; private init; } = 8;

    /// <summary>A leader's requests in flight to one voter.</summary>
    public int EntriesRequestsInFlightMax { get; private init; } = 4;

    /// <summary>How long writes accumulate while the previous entry is in flight; null: until it settles.</summary>
    public TimeSpan? GatherDurationMax { get; private init; }

    /// <summary>Whether a leader renews its lease without reads, so that the next read waits for no round.</summary>
    public bool RenewsIdleLease { get; private init; }

    /// <summary>Whether a lane waits until its position is stored, which takes a round trip every second.</summary>
    public bool AwaitsShippingPosition { get; private init; } = true;

    /// <param name="stretchZones">Empty for the cluster of a region.</param>
    public static ClusterTiming Of(IReadOnlyCollection<string> stretchZones)
        => stretchZones.Count > 0 ? Stretch : Local;

    /// <summary>Converts a duration that must keep its proportion to the election timeout.</summary>
    public TimeSpan Scale(TimeSpan local) => _factor * local;

    /// <summary>Converts the timeout of an exchange that takes a known number of round trips.</summary>
    public TimeSpan Extend(TimeSpan local, int roundTrips) => local + (roundTrips * _roundTripMax);
}
