using System.Text;
using DynaCluster.Model.Files;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Node.Cluster;

/// <summary>The region, account and zone with which a node last ran: the file <c>node.site</c>, one field per line.
/// </summary>
public sealed record NodeSite(string Region, string Account, string Zone)
{
    private const string FileName = "node.site";
    private const string Format = "dynacluster-site 1";

    /// <returns>Null if the directory is new, or only earlier versions have used it.</returns>
    /// <exception cref="FolderRefusedException">The file is damaged.</exception>
    public static NodeSite? Find(string folder)
    {
        string file = Path.Combine(folder, FileName);
        return !File.Exists(file) ? null
            : File.ReadAllLines(file) is [Format, var region, var account, var zone] ? new(region, account, zone)
            : throw new FolderRefusedException(
                $"The file {file} is damaged. Delete it, and start the node with its --region, --account and --zone.");
    }

    /// <summary>Stores the values durably.</summary>
    public void Save(string folder) => DurableFile.Replace(
        Path.Combine(folder, FileName), Encoding.UTF8.GetBytes($"{Format}\n{Region}\n{Account}\n{Zone}\n"));
}
