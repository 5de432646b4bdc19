using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Node.Telemetry;
using DynaCluster.Storage.Partitions;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Sequencing;

/// <summary>The dependencies shared by all components of a group's replica on this node.</summary>
internal sealed record GroupCore
{
    public required IReplicatedLog Log { get; init; }

    public required PartitionState State { get; init; }

    public StateReads Reads => Sequencer.Reads;

    /// <summary>The table schemas that the group has applied.</summary>
    public required GroupSchemas Schemas { get; init; }

    /// <summary>Evaluates the group's writes, and reports whether this replica is the leader.</summary>
    public required GroupSequencer Sequencer { get; init; }

    /// <summary>Pulsed when change records of a table were applied.</summary>
    public required TableSignals Changes { get; init; }

    /// <summary>Pulsed when a table or the range has changed, and when this replica begins to serve.</summary>
    public required ChangeSignal SchemasChanged { get; init; }

    /// <summary>The changes that the GSIs have not received yet.</summary>
    public required ChangeBacklog Backlog { get; init; }

    public IndexDeliveries Deliveries => Sequencer.Deliveries;

    public required TimeProvider Time { get; init; }

    /// <inheritdoc cref="SequencerParts.Clock"/>
    public GroupClock Clock => Sequencer.Clock;

    public ClusterTiming Timing => Sequencer.Timing;

    public required NodeMetrics Metrics { get; init; }

    public required ILogger Events { get; init; }

    /// <summary>Called when a component has ended with an exception. If the store is damaged or the disk is full, the
    /// replica is reopened. Otherwise the node stops.</summary>
    public required Action<Exception> Failed { get; init; }

    public DiskGuard Disk => Sequencer.Disk;
}
