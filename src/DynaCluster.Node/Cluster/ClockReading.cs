namespace DynaCluster.Node.Cluster;

/// <summary>The clock of another node, read over the network.</summary>
/// <param name="Ahead">How far this node's clock is ahead, assuming that the other was read halfway through the round
/// trip.</param>
/// <param name="Error">Uncertainty in either direction: half the round-trip time.</param>
internal readonly record struct ClockReading(TimeSpan Ahead, TimeSpan Error)
{
    /// <summary>The smallest offset that the uncertainty allows; zero if the two clocks may be equal.</summary>
    public TimeSpan Least
    {
        get
        {
            if (Ahead > Error)
            {
                return Ahead - Error;
            }

            return Ahead < -Error ? Ahead + Error : TimeSpan.Zero;
        }
    }

    /// <param name="sentAt">When the request was sent, by this node's clock.</param>
    /// <param name="reported">The time that the other node reported, by its own clock.</param>
    public static ClockReading Of(DateTimeOffset sentAt, DateTimeOffset reported, TimeSpan roundTrip)
        => new(sentAt + (roundTrip / 2) - reported, roundTrip / 2);
}
