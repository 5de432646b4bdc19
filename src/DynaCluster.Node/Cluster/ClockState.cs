namespace DynaCluster.Node.Cluster;

/// <summary>The offset of a node's clock from the other clocks in its cluster.</summary>
/// <param name="Ahead">Minimum amount by which it is ahead of a median clock; negative if it is behind.</param>
/// <param name="IsOff">The offset exceeds the limit, so the node must not lead.</param>
internal sealed record ClockState(TimeSpan Ahead, bool IsOff)
{
    public static readonly ClockState Right = new(TimeSpan.Zero, false);

    /// <summary>
    /// Computes the next state, taking the median of all clocks that were read, including this node's, as the true
    /// time. If there are two medians and only one is within the limit, it is unknown which is right, so
    /// <see cref="IsOff"/> keeps its value, and the larger offset is reported. If no majority of the clocks was read,
    /// the whole state is kept.
    /// </summary>
    /// <param name="others">The number of other nodes.</param>
    public ClockState Next(IReadOnlyCollection<ClockReading> readings, int others, TimeSpan max)
    {
        if (2 * (readings.Count + 1) <= others + 1)
        {
            return this;
        }

        TimeSpan[] clocks = [.. readings.Select(static reading => reading.Least).Append(TimeSpan.Zero).Order()];
        TimeSpan lower = clocks[(clocks.Length - 1) / 2];
        TimeSpan upper = clocks[clocks.Length / 2];
        bool isLowerOff = lower.Duration() > max;
        bool isUpperOff = upper.Duration() > max;
        return new ClockState(
            lower.Duration() > upper.Duration() ? lower : upper,
            isLowerOff == isUpperOff ? isLowerOff : IsOff);
    }
}
