using System.Globalization;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// A node's identity for the lifetime of its data directory: the file <c>node.id</c>, one field per line.
/// </summary>
/// <param name="Cluster">The cluster that the node belongs to.</param>
/// <param name="Node">The id issued by the catalog; never reused.</param>
/// <param name="Incarnation">Generated with the data directory, so a wiped disk is a different node.</param>
/// <param name="DataGroups">Number of groups that the cluster was created with, excluding the catalog's.</param>
public sealed record NodeIdentity(Guid Cluster, ulong Node, Guid Incarnation, int DataGroups)
{
    public const string FileName = "node.id";

    private const string Format = "dynacluster-node 1";

    /// <summary>Reads the identity from a data directory; null if the directory has none yet.</summary>
    /// <exception cref="FolderRefusedException">The file is damaged, or is missing although the directory contains
    /// data.</exception>
    public static NodeIdentity? Find(string folder)
    {
        string file = Path.Combine(folder, FileName);
        if (!File.Exists(file))
        {
            return Directory.Exists(Path.Combine(folder, "raftlog")) || Directory.Exists(Path.Combine(folder, "groups"))
                ? throw new FolderRefusedException(
                    $"The data directory {folder} contains data, but its file {FileName} is missing. "
                    + FolderRefusedException.Remedy)
                : null;
        }

        string[] lines = File.ReadAllLines(file);
        return lines.Length == 5 && lines[0] == Format
            && Guid.TryParse(lines[1], CultureInfo.InvariantCulture, out Guid cluster)
            && ulong.TryParse(lines[2], NumberStyles.None, CultureInfo.InvariantCulture, out ulong node)
            && Guid.TryParse(lines[3], CultureInfo.InvariantCulture, out Guid incarnation)
            && int.TryParse(lines[4], NumberStyles.None, CultureInfo.InvariantCulture, out int groups)
            && groups is > 0 and <= Limits.DataGroupsMax
            ? new NodeIdentity(cluster, node, incarnation, groups)
            : throw new FolderRefusedException($"The file {file} is damaged. {FolderRefusedException.Remedy}");
    }

    /// <summary>Stores the identity durably.</summary>
    public void Save(string folder)
    {
        Directory.CreateDirectory(folder);
        string text = string.Create(
            CultureInfo.InvariantCulture, $"{Format}\n{Cluster:D}\n{Node}\n{Incarnation:D}\n{DataGroups}\n");
        DurableFile.Replace(Path.Combine(folder, FileName), Encoding.UTF8.GetBytes(text));
    }
}
