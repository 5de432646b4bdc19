using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>What follows from the catalog about encryption at rest.</summary>
public static class EncryptionFacts
{
    /// <returns>Why these nodes cannot encrypt, as sentences; null if they can.</returns>
    public static string? ObstacleOf(IEnumerable<NodeDefinition> nodes)
    {
        NodeDefinition[] active = [.. Active(nodes)];
        string? Lacking(Func<NodeDefinition, bool> lacks)
            => active.Any(lacks) ? string.Join(", ", active.Where(lacks).Select(static node => node.Id)) : null;
        return active.All(static node => node.MasterKeys.Count == 0)
            ? "Create a key with `dyna encryption keygen`, and start every node with --master-key."
            : Lacking(static node => node.MasterKeys.Count == 0) is { } keyless
                ? $"Start node {keyless} with --master-key too."
            : Lacking(node => node.MasterKeys[0] != active[0].MasterKeys[0]) is { } different
                ? $"Start node {different} with the same --master-key as node {active[0].Id}."
            : null;
    }

    /// <summary>Whether the cluster is encrypted, or will be as soon as a table asks for it.</summary>
    public static bool CanEncrypt(this CatalogSnapshot catalog)
        => catalog.Cluster.Encryption is not null || ObstacleOf(catalog.Nodes.Values) is null;

    /// <summary>Whether all files of the nodes have at least this generation of data keys.</summary>
    public static bool HaveReached(this EncryptionState state, IEnumerable<NodeDefinition> nodes, uint generation)
        => Active(nodes).All(node => state.NodeGenerations.GetValueOrDefault(node.Id) >= generation);

    /// <summary>Nodes rebuild their stores in the order of their ids, so a group loses one replica at a time.</summary>
    public static bool MayRebuild(this CatalogSnapshot catalog, ulong node)
        => catalog.Cluster.Encryption is { } state
            && state.HaveReached(catalog.Nodes.Values.Where(other => other.Id < node), state.Generation);

    /// <summary>Whether no plaintext is left on the nodes. As in DynamoDB, earlier backups do not count.</summary>
    public static bool IsEncrypted(this CatalogSnapshot catalog)
        => catalog.Cluster.Encryption is { } state && state.HaveReached(catalog.Nodes.Values, 1);

    /// <summary>Whether there is an archive, which may hold lost clusters although this one has not used it.</summary>
    public static bool HasArchive(this CatalogSnapshot catalog)
        => RecoveryFacts.ArchiveIdOf(catalog.Recovery, catalog.Nodes.Values) != 0;

    /// <summary>Also true while a node has not checked its archive yet, or cannot reach it.</summary>
    public static bool MayHaveArchive(this CatalogSnapshot catalog)
        => RecoveryFacts.StorageNodes(catalog.Nodes.Values).Any(node
            => RecoveryFacts.ReportOf(catalog.Recovery, node.Id) is not { } report
                || ErrorCodes.OfStored(report.ProblemCode, report.Problem) != ErrorCode.NoArchiveOption)
            || catalog.HasArchive();

    /// <returns>The ARN of the table's customer managed key in this region; empty if it has none.</returns>
    public static string KmsKeyHere(this TableDefinition table)
        => table.Global?.Own()?.KmsKey is { Length: > 0 } own ? own : table.Encryption?.KmsKey ?? "";

    /// <summary>Whether the key that encrypts the secrets of access keys has been on a disk in plaintext.</summary>
    public static bool NeedsKeyringRotation(this CatalogSnapshot catalog)
        => catalog.Cluster.Encryption?.PlainSealingKey is > 0 and var key && key == catalog.Identities.SealingKey;

    /// <returns>The id of the master key that every node wraps with; 0 while they differ.</returns>
    public static ulong CommonMasterKey(this CatalogSnapshot catalog)
        => Active(catalog.Nodes.Values).Select(static node => node.MasterKeys.FirstOrDefault()).Distinct().ToArray()
            is [var only] ? only : 0;

    public static IEnumerable<NodeDefinition> Active(IEnumerable<NodeDefinition> nodes)
        => nodes.Where(static node => node.State == NodeState.Active).OrderBy(static node => node.Id);
}
