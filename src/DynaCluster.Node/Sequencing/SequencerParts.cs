using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Sequencing;

/// <summary>Dependencies of <see cref="GroupSequencer"/>.</summary>
internal sealed record SequencerParts
{
    public required IReplicatedLog Log { get; init; }

    public required PartitionState State { get; init; }

    public required StateReads Reads { get; init; }

    public required GroupSchemas Schemas { get; init; }

    public required EntriesInFlight InFlight { get; init; }

    /// <summary>
    /// Returns a table's definition from the node's copy of the catalog, or null. It is used only to propose a schema,
    /// never to evaluate a write.
    /// </summary>
    public required Func<uint, TableDefinition?> Definitions { get; init; }

    /// <summary>The changes that the GSIs have not received yet.</summary>
    public ChangeBacklog Backlog { get; init; } = new();

    public required IndexDeliveries Deliveries { get; init; }

    public required DiskGuard Disk { get; init; }

    /// <summary>The node's memory for requests in progress.</summary>
    public required MemoryBudget Memory { get; init; }

    /// <summary>Returns the number of groups among which the node divides its memory.</summary>
    public required Func<int> CountGroups { get; init; }

    /// <summary>Whether no node can run a version below <see cref="FeatureLevels.Safeguards"/> any more.</summary>
    public required Func<bool> HasSafeguards { get; init; }

    /// <summary>Called when an epoch begins to serve.</summary>
    public required Action Serving { get; init; }

    /// <summary>The functions that add mutations to a schema change's entry, in the order in which they run.</summary>
    public required IReadOnlyList<SchemaEffect> SchemaEffects { get; init; }

    /// <summary>The region's number in version timestamps.</summary>
    public required uint Region { get; init; }

    /// <summary>How far a timestamp may be ahead of this node's clock and still advance the group's clock.</summary>
    public required TimeSpan ClockOffsetMax { get; init; }

    /// <summary>
    /// The number of queued writes that starts a new entry while another is in flight. With 1, any write does.
    /// </summary>
    public required int GatheredOperations { get; init; }

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    public EntrySizes Sizes { get; init; } = EntrySizes.Default;

    public required TimeProvider Time { get; init; }

    /// <summary>The same clock as <see cref="Time"/>, with the time by which data expires.</summary>
    public required GroupClock Clock { get; init; }

    /// <summary>Used only by the sequencer's task.</summary>
    public required Random Random { get; init; }

    public required NodeMetrics Metrics { get; init; }

    public required ILogger Events { get; init; }

    /// <summary>Called if the sequencer fails. The node must then stop.</summary>
    public required Action<Exception> Failed { get; init; }
}
