using DynaCluster.Model;
using DynaCluster.Node.Expiry;
using DynaCluster.Node.Kinesis;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Vectors;

namespace DynaCluster.Node.Groups;

/// <summary>Settings shared by all groups of a node.</summary>
public sealed record GroupSettings
{
    /// <summary>This many writes justify a new entry while another is in flight; fewer wait for that entry. Measured
    /// with 64 clients: 64 leaves processors idle, and at 12 the extra entries cost more than they gain.</summary>
    internal const int EntryGatheredOperations = 20;

    /// <summary>How long a replica is protected from deletion after it has seeded another region.</summary>
    internal static readonly TimeSpan DefaultSeedHold = TimeSpan.FromHours(24);

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    /// <summary>How long a stopping node tries to transfer its leaderships.</summary>
    public TimeSpan HandOverDuration => Timing.Extend(TimeSpan.FromSeconds(2), roundTrips: 5);

    public TtlTiming Ttl { get; init; } = new();

    public StreamTimes Streams { get; init; } = new();

    public JournalTimes Journal { get; init; } = new();

    public RegionBounds Regions { get; init; } = new();

    public KinesisSettings Kinesis { get; init; } = new();

    public VectorSettings Vectors { get; init; } = new();

    public EntrySizes EntrySizes { get; init; } = EntrySizes.Default;

    /// <summary>
    /// The maximum clock offset. A node whose clock differs more from the other nodes' clocks leads no group, and a
    /// timestamp that is further ahead of this node's clock does not advance a group's clock.
    /// </summary>
    public TimeSpan ClockOffsetMax { get; init; } = Limits.ClockOffsetMax;

    /// <summary>The longest time for which a jump of the wall clock postpones deletions.</summary>
    public TimeSpan DeletionDelayMax { get; init; } = Limits.DeletionDelayMax;

    /// <summary>The time between two verifications of a store; zero for no background checks.</summary>
    public TimeSpan CheckInterval { get; init; } = Limits.CheckInterval;

    /// <summary>
    /// The number of queued writes that starts a new entry while another is in flight. With 1, any write does.
    /// </summary>
    public int GatheredOperations { get; init; } = EntryGatheredOperations;

    /// <summary>The maximum GSI backlog of a table, in bytes. Above it, the table's writes are throttled.</summary>
    public long IndexBacklogBytesMax { get; init; } = Limits.IndexBacklogBytesMax;

    /// <summary>How long a global table's replica is protected from deletion after it seeded another region.</summary>
    public TimeSpan SeedHold { get; init; } = DefaultSeedHold;
}
