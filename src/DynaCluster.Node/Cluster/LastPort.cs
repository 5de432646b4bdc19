using System.Globalization;
using System.Text;
using DynaCluster.Model.Files;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// The file <c>node.port</c>: the port that this node advertised when it last ran. A node without a fixed port reuses
/// it, so that the nodes find each other even if they all restart.
/// </summary>
internal static class LastPort
{
    private const string FileName = "node.port";

    /// <returns>Null if the file is missing or damaged. That is harmless: the node just picks another port.</returns>
    public static int? Find(string folder)
    {
        string file = Path.Combine(folder, FileName);
        return File.Exists(file)
            && ushort.TryParse(File.ReadAllText(file), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
            ? port
            : null;
    }

    /// <summary>Stores the port durably if it has changed.</summary>
    public static void Save(string folder, int port)
    {
        if (Find(folder) != port)
        {
            DurableFile.Replace(
                Path.Combine(folder, FileName), Encoding.UTF8.GetBytes(port.ToString(CultureInfo.InvariantCulture)));
        }
    }
}
