using DynaCluster.Model;

namespace DynaCluster.Node.Regions;

/// <summary>Limits on what groups retain for other regions; tests use lower limits.</summary>
public sealed record RegionBounds
{
    /// <summary>How long tombstones are kept after, by the regions' clocks, no region needs them. This exceeds the
    /// clock skew between regions, and the time that a delivery can stay in flight after it was retried.</summary>
    internal static readonly TimeSpan DefaultTombstoneHold = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The most bytes of a table's change log that one group retains for a region that has not received them.
    /// </summary>
    public long BacklogBytesMax { get; init; } = Limits.RegionBacklogBytesMax;

    /// <summary>
    /// How long tombstones are kept beyond the time at which, by the regions' clocks, no region needs them.
    /// </summary>
    public TimeSpan TombstoneHold { get; init; } = DefaultTombstoneHold;
}
