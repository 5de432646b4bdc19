using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Engine;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Consensus;

/// <summary>What all groups of a node share.</summary>
/// <param name="Links">The links to the nodes of the other replicas.</param>
/// <param name="Snapshots">Serves snapshots to replicas on other nodes that are new or too far behind; null to serve
/// none.</param>
public sealed record RaftNode(NodeLog Log, PeerLinks Links, TimeProvider Time, SnapshotStore? Snapshots = null)
{
    public required ILeaderFitness Fitness { get; init; }

    public ILogger Events { get; init; } = NullLogger.Instance;

    public ElectionSlots Elections { get; } = new();

    internal HeartbeatClock Heartbeats { get; } = new(new ElectionTiming(Log.Timing).Heartbeat, Time);
}
