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
    /// <summary>Returns false if this node declines leadership as long as another voter can lead.</summary>
    public Func<bool> MayLead { get; init; } = static () => true;

    /// <summary>Whether this node must not lead these voters at all. A leader stops at once, because a transfer would
    /// wait for its disk.</summary>
    public Func<Membership, bool> MustStepDown { get; init; } = static _ => false;

    /// <summary>Whether a leader should withhold entries from a replica while the other voters commit them.</summary>
    public Func<ulong, bool> PausesFollower { get; init; } = static _ => false;

    public ILogger Events { get; init; } = NullLogger.Instance;
}
