using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Placement.Rules;

public static partial class NodeRules
{
    /// <summary>The node gets no replicas any more. Those that it has stay in the plan until another node can take
    /// them: a group never rests with fewer voters because of this. Without any it never comes back under its id.
    /// Unless it is forced, a node that answers stays, and so does one whose replicas nobody could take. Idempotent.
    /// </summary>
    /// <param name="answers">What the nodes that answer say of themselves.</param>
    public static Outcome<NodeDefinition> RemoveNode(
        CatalogEdit edit, RemoveNodeChange change, IReadOnlyList<NodeStatus> answers, DateTimeOffset now)
    {
        List<NodeDefinition> nodes = edit.ReadNodes();
        if (nodes.Find(known => known.Id == change.Node) is not { } node)
        {
            return ApiErrors.NodeNotFound(change.Node);
        }

        if (node.State == NodeState.Removed)
        {
            return node;
        }

        if (!nodes.Exists(other => other.Id != node.Id && other is { State: NodeState.Active, Storage: true }))
        {
            return ApiErrors.LastNode(node.Id);
        }

        if (FindPendingRepair(node.Id, answers) is { } repairing)
        {
            return ApiErrors.NodeRepairsOthers(node.Id, repairing);
        }

        if (!change.Force && FindNeed(edit, node, nodes, answers) is { } need)
        {
            return need;
        }

        node.State = NodeState.Removed;
        edit.Store(nodes);
        EncryptionRules.FollowNodes(edit, nodes, 0, now);
        return node;
    }

    /// <returns>A group whose damaged replicas only this running node can repair, or null.</returns>
    private static uint? FindPendingRepair(ulong node, IReadOnlyList<NodeStatus> answers)
    {
        ILookup<uint, ReplicaState> others = answers.Where(status => status.Node != node)
            .SelectMany(static status => status.Replicas).ToLookup(static replica => replica.Group);
        return answers.Where(status => status.Node == node).SelectMany(static status => status.Replicas)
            .FirstOrDefault(own => ReplicaHealth.IsIntact(own)
                && others[own.Group].Any(static other => other.Damage != ReplicaDamage.None)
                && !others[own.Group].Any(ReplicaHealth.IsIntact))?.Group;
    }

    /// <returns>Why the node has to stay; null: it need not.</returns>
    private static ApiError? FindNeed(
        CatalogEdit edit, NodeDefinition node, List<NodeDefinition> nodes, IReadOnlyList<NodeStatus> answers)
    {
        bool isDrained = node.Evacuation == Evacuation.Draining && CountReplicas(edit, node.Id) == 0;
        if (answers.Any(status => status.Node == node.Id && !(isDrained && status.Replicas.Count == 0)))
        {
            return ApiErrors.NodeAnswers(node.Id, node.NodeAddress);
        }

        List<NodeDefinition> usable = nodes.FindAll(other => other is { State: NodeState.Active, Storage: true }
            && answers.Any(status => status.Node == other.Id));
        foreach (GroupPlacement placement in ReadPlacements(edit))
        {
            if (!placement.Replicas.Any(replica => replica.Node == node.Id && !replica.Leaving))
            {
                continue;
            }

            // Only a majority can give a group another voter.
            if (!HasMajority(placement.Group, answers))
            {
                return ApiErrors.NodeNeeded(node.Id, placement.Group);
            }

            if (!answers.SelectMany(static status => status.Replicas)
                .Any(replica => replica.Group == placement.Group && ReplicaHealth.IsIntact(replica)))
            {
                return ApiErrors.NodeHasLastIntactReplica(node.Id, placement.Group);
            }

            List<NodeDefinition> members = MembersOf(placement, nodes);
            if (!ZoneRule.CanReplace(members, node.Id, usable))
            {
                return members.Count == ZoneRule.Five
                    ? ApiErrors.NoNodeForFifthReplica(node.Id, node.Zone)
                    : ApiErrors.NoZoneForReplicas(node.Id, members.Count, ZoneRule.Capacity(usable, members.Count));
            }
        }

        return null;
    }

    /// <summary>Whether a majority of the group's voters answers, by the newest list of them.</summary>
    private static bool HasMajority(uint group, IReadOnlyList<NodeStatus> answers)
    {
        ReplicaState[] living = [.. answers.SelectMany(static status => status.Replicas)
            .Where(replica => replica.Group == group && replica.Role != ReplicaRole.Closed)];
        return living.MaxBy(static replica => replica.CommitIndex) is { } newest
            && living.Count(replica => newest.Voters.Contains(replica.Replica)) > newest.Voters.Count / 2;
    }

    private static List<NodeDefinition> MembersOf(GroupPlacement group, List<NodeDefinition> nodes)
        => nodes.FindAll(node => group.Replicas.Any(replica => replica.Node == node.Id && !replica.Leaving));

    /// <summary>Of a cluster that is defined.</summary>
    private static IEnumerable<GroupPlacement> ReadPlacements(CatalogEdit edit)
        => edit.FindCluster()!.Groups.Select(static range => range.Group).Prepend(0U)
            .Select(edit.FindPlacement).OfType<GroupPlacement>();
}
