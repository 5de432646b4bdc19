using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Node.Cluster;

/// <summary>The region, account and zone with which a node last ran: the file <c>node.site</c>, one field per line.
/// </summary>
public sealed record NodeSite(string Region, string Account, string Zone)
{
    private const string FileName = "node.site";
    private const string Format = "dynacluster-site 1";

    /// <summary>The value of --stretch; empty for a node of a region's cluster.</summary>
    public string Stretch { get; init; } = "";

    /// <returns>Null if the directory is new, or only earlier versions have used it.</returns>
    /// <exception cref="FolderRefusedException">The file is damaged.</exception>
    public static NodeSite? Find(string folder)
    {
        string file = Path.Combine(folder, FileName);
        return !File.Exists(file) ? null
            : File.ReadAllLines(file) is [Format, var region, var account, var zone, .. { Length: <= 1 } stretch]
                ? new(region, account, zone) { Stretch = string.Concat(stretch) }
            : throw new FolderRefusedException(
                $"The file {file} is damaged. Delete it, and start the node with its --region, --account and --zone.");
    }

    /// <summary>The timing with which a stopped node ran. It tolerates a damaged file.</summary>
    public static ClusterTiming TimingOf(string folder)
        => Path.Combine(folder, FileName) is var file && File.Exists(file) && File.ReadAllLines(file).Length > 4
            ? ClusterTiming.Stretch
            : ClusterTiming.Local;

    /// <summary>Stores the values durably.</summary>
    public void Save(string folder) => DurableFile.Replace(
        Path.Combine(folder, FileName),
        Encoding.UTF8.GetBytes($"{Format}\n{Region}\n{Account}\n{Zone}\n{Stretch}".TrimEnd('\n') + "\n"));
}
