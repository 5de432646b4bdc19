using DynaCluster.Consensus;
using DynaCluster.Model.Files;

namespace DynaCluster.Node.Hosting;

/// <summary>The stores that a majority has outvoted. The node never opens or deletes them.</summary>
public sealed class SetAsideStores(string root)
{
    public int Count => Directory.Exists(root) ? Directory.GetDirectories(root).Length : 0;

    /// <summary>Moves a closed store aside. If the process dies before its replacement is installed, the replica has
    /// no store, which the next start repairs like any other damage.</summary>
    public void Keep(string folder, ReplicaIdentity replica)
    {
        if (!Directory.Exists(folder))
        {
            return;
        }

        Directory.CreateDirectory(root);
        string name = FormattableString.Invariant($"replica-{replica.Replica}-group-{Path.GetFileName(folder)}");
        Directory.Move(folder, Path.Combine(root, name));
        DurableFile.SyncFolder(root);
        DurableFile.SyncFolder(Path.GetDirectoryName(root)!); // it is in the data directory
    }
}
