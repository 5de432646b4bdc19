using System.Text.Json.Nodes;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Quantities;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>Formats the status of encryption at rest.</summary>
internal static class EncryptionView
{
    public static IEnumerable<string> Lines(EncryptionStatusResponse status)
        => (status.Generation == 0
            ? [$"The cluster is not encrypted: all stores, logs and archive files are plaintext. {status.Obstacle}",
                .. status.Nodes.Select(static node => $"Node {node.Node}: {KeysOf(node)}.")]
            : (IEnumerable<string>)[Summary(status), .. status.Nodes.SelectMany(node => Lines(node, status)),
                .. ArchiveLines(status), .. MasterKeyLines(status)]).Select(Terminal.Plain);

    public static string Progress(EncryptionStatusResponse status)
        => status.Nodes.FirstOrDefault(static node => node is not { Silence: "", Pending.Count: 0 }) is { } first
            ? $"node {first.Node}: {StateOf(first, status)}"
            : "done";

    public static JsonObject Json(EncryptionStatusResponse status) => new()
    {
        ["encrypted"] = status.Generation > 0,
        ["complete"] = status.Complete,
        ["generation"] = status.Generation,
        ["obstacle"] = status.Generation == 0 ? status.Obstacle : null,
        ["neededMasterKeys"] = IdsOf(status.NeededMasterKeys),
        ["keyringNeedsRotation"] = status.KeyringNeedsRotation,
        ["nodes"] = new JsonArray([.. status.Nodes.Select(static node => new JsonObject
        {
            ["id"] = node.Node,
            ["unreachable"] = node.Silence.Length > 0 ? node.Silence : null,
            ["masterKeys"] = IdsOf(node.MasterKeys),
            ["problem"] = node.Problem.Length > 0 ? node.Problem : null,
            ["pending"] = new JsonArray([.. node.Pending.Select(static file
                => new JsonObject { ["path"] = file.Path, ["generation"] = file.Generation })]),
        })]),
        ["archive"] = status.Archive is not { } archive ? null : new JsonObject
        {
            ["hasPlainFiles"] = archive.HasPlainFiles,
            ["plainFiles"] = archive.PlainFiles,
            ["plainDirectories"] = new JsonArray([.. archive.PlainDirectories.Select(static one => (JsonNode)one)]),
            ["needsRewrap"] = status.ArchiveNeedsRewrap,
            ["neededByClusters"] = new JsonArray([.. NeededByClusters(status).Select(static one
                => new JsonObject { ["cluster"] = one.Cluster, ["masterKey"] = MasterKeys.Format(one.MasterKey) })]),
            ["missingMasterKeys"] = IdsOf(archive.MissingMasterKeys),
        },
    };

    private static JsonArray IdsOf(IEnumerable<ulong> ids)
        => new([.. ids.Select(static id => (JsonNode)MasterKeys.Format(id))]);

    private static string Join(IEnumerable<ulong> ids) => string.Join(" and ", ids.Select(MasterKeys.Format));

    private static string KeysOf(NodeEncryption node) => node.MasterKeys.Count == 0
        ? "no master key"
        : $"master key {string.Join(", then ", node.MasterKeys.Select(MasterKeys.Format))}";

    private static string Summary(EncryptionStatusResponse status) => status.Complete
        ? $"Everything is encrypted. The nodes use data keys of generation {status.Generation}."
        : $"Encryption with data keys of generation {status.Generation} is not complete.";

    private static IEnumerable<string> Lines(NodeEncryption node, EncryptionStatusResponse status) =>
    [
        $"Node {node.Node} ({KeysOf(node)}): {StateOf(node, status)}",
        .. node.Pending.Select(static file
            => $"  {file.Path}: {(file.Generation == 0 ? "plaintext" : $"generation {file.Generation}")}"),
    ];

    private static string StateOf(NodeEncryption node, EncryptionStatusResponse status)
        => node.Silence.Length > 0 ? $"unreachable, so its files are unknown ({node.Silence})."
            : node.Pending.Count == 0 ? "all files are encrypted."
            : node.HasRebuildingGroup
                ? $"rebuilding group {node.RebuildingGroup}, {ByteSize.Describe(node.CopiedBytes)} of about "
                    + $"{ByteSize.Describe(node.TotalBytes)}."
            : node.Problem.Length > 0 ? node.Problem
            : status.Nodes.FirstOrDefault(one => one.Node < node.Node && one is not { Silence: "", Pending.Count: 0 })
                is { } before ? $"waiting for node {before.Node}."
            : "converting.";

    private static IEnumerable<string> ArchiveLines(EncryptionStatusResponse status) =>
    [
        .. status.Archive switch
        {
            null => ["Archive: none."],
            { HasPlainFiles: false } => ["Archive: all files of this cluster are encrypted."],
            { PlainFiles: 0 } => ["Archive: earlier files are plaintext, and are counted when the nodes are done."],
            { } archive => archive.PlainDirectories.Select(static directory => $"  {directory}").Prepend(
                $"Archive: {archive.PlainFiles:N0} files are plaintext, in directories such as these. Delete the old "
                + "backups, and let point-in-time recovery's files expire."),
        },
        .. status.KeyringNeedsRotation
            ? ["Keyring: it was stored in plaintext, and is rotated when the nodes are done."]
            : Array.Empty<string>(),
    ];

    private static IEnumerable<string> MasterKeyLines(EncryptionStatusResponse status)
    {
        ulong[] unused = [.. status.Nodes.SelectMany(static node => node.MasterKeys).Except(status.NeededMasterKeys)];
        yield return $"Master keys in use: {Join(status.NeededMasterKeys)}.";
        if (status.ArchiveKeyUse is { Problem: { Length: > 0 } problem })
        {
            yield return $"Keep all master keys, because the archive could not be checked: {problem}";
        }

        foreach (NeededMasterKey needed in NeededByClusters(status))
        {
            yield return $"The archive files of cluster {needed.Cluster} need the master key "
                + $"{MasterKeys.Format(needed.MasterKey)}. Keep that key. If the files should belong to this cluster, "
                + $"run `dyna backup take-over {needed.Cluster}`.";
        }

        if (status.Archive is { MissingMasterKeys.Count: > 0 } archive)
        {
            yield return $"Some archive files need the master key {Join(archive.MissingMasterKeys)}. Add it to the "
                + "nodes as a second --master-key until their keys are rewrapped. If the cluster has earlier "
                + "timelines and is not a clone, also run `dyna backup take-over` with its own id.";
        }
        else if (unused.Length > 0)
        {
            yield return status.ArchiveNeedsRewrap || status.Nodes.Any(static node => node.Silence.Length > 0)
                ? $"Keep the master key {Join(unused)} until all nodes respond and the archive's keys are rewrapped."
                : $"Nothing needs the master key {Join(unused)}, except backups that were copied out of the archive.";
        }
    }

    /// <summary>During a rotation, this would also name the cluster itself, which needs no command.</summary>
    private static IEnumerable<NeededMasterKey> NeededByClusters(EncryptionStatusResponse status)
        => status.ArchiveKeyUse?.Needed
            .Where(one => !status.ArchiveNeedsRewrap && status.NeededMasterKeys.Contains(one.MasterKey)) ?? [];
}
