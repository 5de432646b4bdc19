using DynaCluster.Consensus;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Control;

/// <summary>
/// Opens the replicas that the catalog places on this node and retires those that it no longer places here. Each step
/// depends only on the current state.
/// </summary>
internal sealed class ReplicaReconciler(Guid cluster, ulong node, NodeHost host, ILogger events)
{
    /// <summary>Whether the node has started and is not stopping.</summary>
    public bool MayChange => host.IsStarted;

    /// <summary>Not thread-safe: a call must complete before the next one begins.</summary>
    public async Task FollowAsync(CatalogSnapshot catalog, CancellationToken token)
    {
        Dictionary<uint, ReplicaPlacement> wanted = WantedBy(catalog);
        foreach (ReplicaStatus status in host.Replicas)
        {
            ReplicaIdentity own = status.Identity;

            // A copy that still lists the predecessor of a renewed replica is outdated.
            bool isWanted = wanted.TryGetValue(own.Group, out ReplicaPlacement? placement)
                && placement.Identity.Replica <= own.Replica;

            // An outdated copy of the catalog lacks newer replicas, so it decides only for the ids that it has issued.
            // The ids of a split are issued before the catalog lists the new group (hazard E7).
            if (!isWanted && own.Replica <= catalog.LastReplicaId && catalog.Placements.ContainsKey(own.Group)
                && MayRetire(own, status.Voters))
            {
                events.ReplicaRetired(own.Group, own.Replica);
                await host.CloseReplicaAsync(own.Group, retires: true);
            }
        }

        HashSet<uint> hosted = [.. host.Replicas.Select(status => status.Identity.Group)];
        foreach (ReplicaPlacement placement in wanted.Values
            .Where(one => !hosted.Contains(one.Identity.Group) && !AwaitsSplit(catalog, one.Identity.Group, wanted)))
        {
            events.ReplicaPlaced(placement.Identity.Group, placement.Identity.Replica);
            await host.OpenReplicaAsync(placement, token);
        }
    }

    /// <summary>A removed replica may never learn of its removal, so its log can still list it among others.</summary>
    private bool MayRetire(ReplicaIdentity own, IReadOnlyList<ulong> voters) => events.Allows(
        host.Catalog.Current.NodesByReplica.GetValueOrDefault(own.Replica) != node
            && !voters.SequenceEqual([own.Replica]),
        $"delete replica {own.Replica} of group {own.Group}", "a placed replica or an only voter is never retired");

    /// <summary>Whether the parent's replica here may yet create the group, which a snapshot must then not do as well
    /// (hazard E13).</summary>
    private bool AwaitsSplit(CatalogSnapshot catalog, uint group, Dictionary<uint, ReplicaPlacement> wanted)
        => catalog.Cluster.Splits.FirstOrDefault(split => split.Child == group) is { } origin
            && wanted.GetValueOrDefault(origin.Parent)?.Identity is { } parent
            && origin.Founders.Any(founder => founder.ParentReplica == parent.Replica)
            && !host.Replicas.Any(status => status.Identity == parent && status.AppliedIndex >= origin.Index);

    private Dictionary<uint, ReplicaPlacement> WantedBy(CatalogSnapshot catalog)
    {
        Dictionary<uint, ReplicaPlacement> wanted = [];
        foreach (GroupPlacement placement in catalog.Placements.Values)
        {
            // A leaving replica is kept until the group has settled, also if a newer one on this node waits for it.
            PlacedReplica? own = placement.Replicas.Where(replica => replica.Node == node).MinBy(one => one.Replica);
            if (own is not null)
            {
                wanted[placement.Group] = new ReplicaPlacement(
                    new ReplicaIdentity(cluster, placement.Group, own.Replica))
                {
                    IsSplitFounder = catalog.Cluster.Splits.FirstOrDefault(split => split.Child == placement.Group)
                        ?.Founders.Any(founder => founder.Replica == own.Replica) == true,
                };
            }
        }

        return wanted;
    }
}
