using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Control;

/// <summary>The desired voters according to the catalog: see <see cref="GroupPlacement.WantedVoters"/>.</summary>
internal sealed class CatalogVoterPlan(CatalogView catalog, SnapshotStore snapshots) : VoterPlan
{
    /// <remarks>If the catalog has not issued a voter's id, this node's copy is outdated and must not change the
    /// voters. After a start, the copy may be minutes old until the log has been replayed.</remarks>
    public override IReadOnlySet<ulong>? FindWanted(uint group, IReadOnlyList<ulong> voters)
        => catalog.Current is var known && voters.All(voter => voter <= known.LastReplicaId)
            && known.Placements.TryGetValue(group, out GroupPlacement? placement)
            ? placement.WantedVoters()
            : null;

    public override bool IsCaughtUp(uint group, ulong learner)
        => snapshots.LagOf(group, learner) <= Limits.CatchUpLagMax;
}
