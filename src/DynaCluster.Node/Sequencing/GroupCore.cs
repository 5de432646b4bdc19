using DynaCluster.Consensus;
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

    /// <summary>As the group has applied them.</summary>
    public required GroupSchemas Schemas { get; init; }

    /// <summary>Decides what is written; says whether this replica leads.</summary>
    public required GroupSequencer Sequencer { get; init; }

    /// <summary>Pulsed when change records of a table were applied.</summary>
    public required TableSignals Changes { get; init; }

    /// <summary>Pulsed when a table or the range has changed, and when this replica begins to serve.</summary>
    public required ChangeSignal SchemasChanged { get; init; }

    /// <summary>What the indexes have not got yet.</summary>
    public required ChangeBacklog Backlog { get; init; }

    public required TimeProvider Time { get; init; }

    public required NodeMetrics Metrics { get; init; }

    public required ILogger Events { get; init; }

    /// <summary>Ends the node: one of its parts ended by a fault.</summary>
    public required Action<Exception> Failed { get; init; }
}
