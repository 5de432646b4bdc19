using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The catalog's rules for encryption at rest.</summary>
public static class EncryptionRules
{
    public static Outcome<CatalogResponse> Apply(CatalogEdit edit, EncryptionChange change, DateTimeOffset now)
    {
        ClusterDefinition cluster = edit.FindCluster()!; // changes come after the definition
        List<NodeDefinition> nodes = edit.ReadNodes();
        if (cluster.Encryption is not { } state)
        {
            return ApiErrors.NotEncrypted(EncryptionFacts.ObstacleOf(nodes) ?? "No table has asked for encryption.");
        }

        if (change.Report is { } report)
        {
            state.NodeGenerations[report.Node] = report.Generation;
        }
        else if (change.Archive is { } archive)
        {
            // Plain files that appear after the last one was gone are not the cluster's.
            state.Archive = new(archive) { HasPlainFiles = archive.HasPlainFiles && state.Archive.HasPlainFiles };
        }
        else if (change.RotateFrom == state.Generation)
        {
            if (!state.HaveReached(nodes, state.Generation))
            {
                return ApiErrors.RotationPending;
            }

            (state.Generation, state.ConvertedAtMs) = (state.Generation + 1, 0);
        }

        Store(edit, cluster, nodes, now);
        return new CatalogResponse();
    }

    /// <summary>The state of a new cluster; null unless its first node is encrypted from the start.</summary>
    internal static EncryptionState? OfNewCluster(NodeDefinition? first, long nowMs)
        => first is { ThrowawayKey: false } && EncryptionFacts.ObstacleOf([first]) is null
            ? new() { Generation = 1, NodeGenerations = { [first.Id] = 1 }, ConvertedAtMs = nowMs, Archive = new() }
            : null;

    /// <summary>Every node must be able to unwrap what any other one wraps, because snapshots carry wrapped keys.
    /// </summary>
    internal static ApiError? CheckNode(CatalogEdit edit, NodeDefinition node)
    {
        if (edit.FindCluster()?.Encryption is null)
        {
            return null;
        }

        NodeDefinition[] active = [.. EncryptionFacts.Active(edit.ReadNodes())];
        if (node.MasterKeys.Count == 0)
        {
            return ApiErrors.NodeLacksMasterKey(MasterKeys.Format(active[0].MasterKeys[0]));
        }

        return active.Where(other => !other.Incarnation.Equals(node.Incarnation))
            .Select(other => !node.MasterKeys.Contains(other.MasterKeys[0])
                ? ApiErrors.NodeLacksMasterKey(MasterKeys.Format(other.MasterKeys[0]))
                : other.MasterKeys.Contains(node.MasterKeys[0]) ? null
                : ApiErrors.MasterKeyNotShared(MasterKeys.Format(node.MasterKeys[0]), other.Id))
            .FirstOrDefault(static error => error is not null);
    }

    /// <summary>Begins encryption as soon as all nodes have the master key.</summary>
    /// <param name="nodes">All nodes after the change.</param>
    /// <param name="joined">A node with a new data directory, or 0.</param>
    internal static void FollowNodes(CatalogEdit edit, List<NodeDefinition> nodes, ulong joined, DateTimeOffset now)
    {
        ClusterDefinition? cluster = edit.FindCluster();
        if (cluster?.Encryption is { } state)
        {
            if (joined != 0)
            {
                state.NodeGenerations[joined] = state.Generation;
            }

            Store(edit, cluster, nodes, now);
        }
        else if (cluster is not null && EncryptionFacts.ObstacleOf(nodes) is null
            && !EncryptionFacts.Active(nodes).Any(static node => node.ThrowawayKey))
        {
            Begin(edit, cluster);
        }
    }

    /// <summary>For a table that asks for encryption. It begins now if the nodes have only waited for that.</summary>
    internal static ApiError? Require(CatalogEdit edit)
    {
        if (edit.FindCluster() is not { Encryption: null } cluster)
        {
            return null;
        }

        if (EncryptionFacts.ObstacleOf(edit.ReadNodes()) is { } obstacle)
        {
            return ApiErrors.EncryptionUnavailable(obstacle);
        }

        Begin(edit, cluster);
        return null;
    }

    /// <summary>Checks the keys of an UpdateTable request, and that no replica of such a table is plain.</summary>
    internal static ApiError? CheckTable(CatalogEdit edit, TableDefinition table, UpdateTableChange change)
    {
        if (!(change.HasEncrypted ? change.Encrypted : table.Encryption is not null))
        {
            return change.Replicas.Any(static one => one.Replica.KmsKey.Length > 0)
                ? ApiErrors.ReplicaKeyWithoutEncryption
                : null;
        }

        IEnumerable<TableReplica> replicas = change.Encrypted
            ? table.Global?.Others() ?? []
            : change.Replicas.Where(static one => one.Action == ReplicaAction.Create).Select(static one => one.Replica);
        return edit.ReadRegions().Find(region => !region.Encrypts && replicas.Any(one => one.Region == region.Name))
            is { } plain
            ? ApiErrors.RegionNotEncrypted(plain.Name)
            : Require(edit);
    }

    /// <summary>Only the setting changes, because no table has a key of its own.</summary>
    internal static void ChangeTable(TableDefinition table, UpdateTableChange change)
    {
        if (!change.HasEncrypted)
        {
            return;
        }

        table.Encryption = change.Encrypted ? new TableEncryption { KmsKey = change.KmsKey } : null;
        foreach (TableReplica replica in table.Global?.Replicas ?? [])
        {
            replica.KmsKey = replica == table.Global?.Own() || !change.Encrypted ? change.KmsKey : replica.KmsKey;
        }
    }

    private static void Begin(CatalogEdit edit, ClusterDefinition cluster)
    {
        cluster.Encryption = new EncryptionState
        {
            Generation = 1,
            PlainSealingKey = edit.ReadIdentities().SealingKey,
            Archive = new ArchiveEncryption { HasPlainFiles = edit.ReadRecovery().ArchiveId != 0 },
        };
        edit.Define(cluster);
    }

    private static void Store(
        CatalogEdit edit, ClusterDefinition cluster, List<NodeDefinition> nodes, DateTimeOffset now)
    {
        EncryptionState state = cluster.Encryption;
        foreach (NodeDefinition removed in nodes.Where(static node => node.State == NodeState.Removed))
        {
            state.NodeGenerations.Remove(removed.Id);
        }

        if (state.ConvertedAtMs == 0 && state.HaveReached(nodes, state.Generation))
        {
            state.ConvertedAtMs = now.ToUnixTimeMilliseconds();
        }

        if (!cluster.Equals(edit.FindCluster()))
        {
            edit.Define(cluster);
        }
    }
}
