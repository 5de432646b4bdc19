using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Rules for the cluster's nodes, and for the placement of groups on them.</summary>
public static partial class NodeRules
{
    public const int NodeIncarnationBytes = 16;
    private const int NodeAddressLengthMax = 260;

    /// <summary>Defines the cluster once, with its first node and that node's replicas of all groups; later calls
    /// change nothing.</summary>
    /// <param name="first">The node that makes the cluster; null: the replicas are placed by other means.</param>
    public static void DefineCluster(
        CatalogEdit edit, ClusterDefinition cluster, NodeDefinition? first, bool requiresCredentials = false)
    {
        if (edit.FindCluster() is not null)
        {
            return;
        }

        // The first replicas took the ids 1 to groups + 1; the counter issues all later ones.
        cluster.Encryption = EncryptionRules.OfNewCluster(first, cluster.CreatedAtMs);
        cluster.StretchZones.Add(first?.StretchZones ?? []);
        edit.Define(cluster);
        edit.Store(new CatalogCounters
        {
            LastReplicaId = (uint)cluster.Groups.Count + 1,
            LastNodeId = first?.Id ?? 0,
        });
        if (first is null)
        {
            return;
        }

        if (requiresCredentials)
        {
            edit.Store(new Identities { CredentialsRequired = true });
        }

        edit.Store([first]);
        foreach (uint group in cluster.Groups.Select(range => range.Group).Prepend(0u))
        {
            var placement = new GroupPlacement { Group = group, Epoch = 1 };
            placement.Replicas.Add(new PlacedReplica { Replica = group + 1, Node = first.Id });
            edit.Store(placement);
        }
    }

    /// <summary>
    /// A new incarnation gets an id that was never used; a known one keeps its id and has its addresses renewed. A node
    /// that had the same address before has lost its disk or its machine: it is removed, and its replicas with it.
    /// </summary>
    public static Outcome<NodeDefinition> RegisterNode(CatalogEdit edit, RegisterNodeChange change, DateTimeOffset now)
    {
        NodeDefinition node = change.Node.Clone();
        if ((Check(node) ?? CheckStretch(edit, node) ?? EncryptionRules.CheckNode(edit, node)
            ?? FeatureGates.CheckNode(edit, node)) is { } error)
        {
            return error;
        }

        List<NodeDefinition> nodes = edit.ReadNodes();
        if (nodes.Find(known => known.Incarnation.Equals(node.Incarnation)) is { } same)
        {
            return same.State == NodeState.Removed && CountReplicas(edit, same.Id) == 0 ? ApiErrors.NodeRemoved(same.Id)
                : CheckZone(same, node.Zone, ReadPlacements(edit), nodes) is { } taken ? taken
                : Renew(edit, nodes, node, now);
        }

        if (nodes.Count(known => known.State == NodeState.Active) >= Limits.NodesMax)
        {
            return ApiErrors.TooManyNodes();
        }

        NodeDefinition[] replaced =
            [.. nodes.Where(known => known.State == NodeState.Active && known.NodeAddress == node.NodeAddress)];
        if (change.HasReplaces && change.Replaces != replaced.Select(static one => one.Id).DefaultIfEmpty().Max())
        {
            return ApiErrors.Unavailable("Another node has registered at this address meanwhile. Retry the request.");
        }

        Array.ForEach(replaced, static before => before.State = NodeState.Removed);

        CatalogCounters counters = edit.ReadCounters();
        node.Id = ++counters.LastNodeId;
        node.State = NodeState.Active;
        node.JoinedAtMs = now.ToUnixTimeMilliseconds();
        edit.Store([.. nodes, node]);
        edit.Store(counters);
        EncryptionRules.FollowNodes(edit, [.. nodes, node], node.Id, now);
        return node;
    }

    /// <summary>Gives the group replicas on exactly these nodes: replicas that are there already keep their ids, new
    /// ones get ids that were never used, all others begin to leave.</summary>
    public static Outcome<GroupPlacement> PlaceGroup(CatalogEdit edit, PlaceGroupChange change)
    {
        if (edit.FindPlacement(change.Group) is not { } placement || placement.Epoch != change.Epoch)
        {
            return ApiErrors.PlacementChanged(change.Group);
        }

        List<NodeDefinition> nodes = edit.ReadNodes();
        if (!IsPlaceable(placement, node => nodes.Find(known => known.Id == node)))
        {
            return ApiErrors.PlacementUnsettled(change.Group);
        }

        foreach (ulong asked in change.Nodes)
        {
            if (nodes.Find(node => node.Id == asked) is not { Storage: true })
            {
                return ApiErrors.NodeNotFound(asked);
            }
        }

        CatalogCounters counters = edit.ReadCounters();
        foreach (PlacedReplica replica in placement.Replicas)
        {
            // A renewed replica must never come back (hazard X8).
            replica.Leaving = !change.Nodes.Contains(replica.Node) || placement.IsRenewed(replica.Replica);
        }

        foreach (ulong added in change.Nodes.Where(node => placement.Replicas.All(known => known.Node != node)))
        {
            placement.Replicas.Add(new PlacedReplica { Replica = ++counters.LastReplicaId, Node = added });
        }

        Invariant.That(placement.Replicas.Any(replica => !replica.Leaving));
        placement.Epoch++;
        edit.Store(placement);
        edit.Store(counters);
        return placement;
    }

    /// <summary>Marks a replica as leaving, and places a new one on the same node. A group's only replica is never
    /// renewed.</summary>
    public static Outcome<GroupPlacement> RenewReplica(CatalogEdit edit, RenewReplicaChange change)
    {
        if (edit.FindPlacement(change.Group) is not { } placement || placement.Epoch != change.Epoch
            || placement.Replicas.FirstOrDefault(one => one.Replica == change.Replica) is not { } renewed)
        {
            return ApiErrors.PlacementChanged(change.Group);
        }

        if (placement.Replicas.Count == 1 || placement.Replicas.Any(static replica => replica.Leaving))
        {
            return ApiErrors.PlacementUnsettled(change.Group);
        }

        CatalogCounters counters = edit.ReadCounters();
        renewed.Leaving = true;
        placement.Replicas.Add(new PlacedReplica { Replica = ++counters.LastReplicaId, Node = renewed.Node });
        placement.Epoch++;
        edit.Store(placement);
        edit.Store(counters);
        return placement;
    }

    /// <summary>A group that is on its way to other nodes gets there first, unless one of them takes no replicas
    /// any more: it might never arrive.</summary>
    public static bool IsPlaceable(GroupPlacement placement, Func<ulong, NodeDefinition?> find)
        => placement.Replicas.All(static replica => !replica.Leaving)
            || placement.Replicas.Any(replica => !replica.Leaving && find(replica.Node)?.TakesReplicas != true);

    /// <summary>The group's log says that the leaving replicas vote no longer: their nodes may delete them.
    /// Idempotent.</summary>
    public static Outcome<GroupPlacement> SettleGroup(CatalogEdit edit, SettleGroupChange change)
    {
        if (edit.FindPlacement(change.Group) is not { } placement || placement.Epoch != change.Epoch)
        {
            return ApiErrors.PlacementChanged(change.Group);
        }

        PlacedReplica[] staying = [.. placement.Replicas.Where(replica => !replica.Leaving)];
        placement.Replicas.Clear();
        placement.Replicas.Add(staying);
        placement.Epoch++;
        edit.Store(placement);
        return placement;
    }

    internal static int CountReplicas(CatalogEdit edit, ulong node)
        => ReadPlacements(edit).Count(placement => placement.Replicas.Any(replica => replica.Node == node));

    private static NodeDefinition Renew(
        CatalogEdit edit, List<NodeDefinition> nodes, NodeDefinition said, DateTimeOffset now)
    {
        int at = nodes.FindIndex(node => node.Incarnation.Equals(said.Incarnation));
        NodeDefinition known = nodes[at];
        NodeDefinition renewed = said.Clone();
        renewed.Id = known.Id;
        renewed.State = known.State;
        renewed.Standing = known.Standing;
        renewed.JoinedAtMs = known.JoinedAtMs;
        if (!renewed.Equals(known))
        {
            nodes[at] = renewed;
            edit.Store(nodes);
        }

        EncryptionRules.FollowNodes(edit, nodes, 0, now);
        return renewed;
    }

    private static ApiError? Check(NodeDefinition node)
        => node.Incarnation.Length != NodeIncarnationBytes ? ApiErrors.NodeMalformed("its incarnation")
            : !IsName(node.Zone) ? ApiErrors.NodeMalformed("its zone")
            : !IsAddress(node.NodeAddress) ? ApiErrors.NodeMalformed("its node address")
            : node.GrpcAddress.Length > 0 && !IsAddress(node.GrpcAddress) ? ApiErrors.NodeMalformed("its gRPC address")
            : node.HttpAddress.Length > 0 && !IsAddress(node.HttpAddress) ? ApiErrors.NodeMalformed("its HTTP address")
            : node.MasterKeys.Count > Limits.MasterKeysMax ? ApiErrors.NodeMalformed("its master keys")
            : null;

    private static bool IsName(string zone) => zone.Length is > 0 and <= Limits.ZoneNameLengthMax
        && zone.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    internal static bool IsAddress(string address)
        => address.Length <= NodeAddressLengthMax && NodeAddresses.TryParse(address, out _, out _);
}
