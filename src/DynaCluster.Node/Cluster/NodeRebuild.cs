using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using DynaCluster.Storage.Folders;
using Google.Protobuf;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Replaces a node by a new one in the same data directory, as if its disk had been wiped. The file <c>node.rebuild</c>
/// holds the plan until the cluster has removed the old node, so a crash at any point resumes the work.
/// </summary>
internal sealed class NodeRebuild(string folder, RebuildPlan plan)
{
    private const string FileName = "node.rebuild";

    /// <summary>What belongs to the old node. Its identity goes last, which completes the move.</summary>
    private static readonly string[] s_moved =
        ["raftlog", "groups", CatalogCopyFile.FileName, RunsFile.FileName, NodeIdentity.FileName];

    /// <summary>What both nodes need, so that the old data can be salvaged.</summary>
    private static readonly string[] s_copied = ["dynacluster.folder", "dynacluster.keys", "node.site", "keyring"];

    public RebuildPlan Plan => plan;

    public static void Save(string folder, RebuildPlan plan)
        => DurableFile.Replace(Path.Combine(folder, FileName), plan.ToByteArray());

    /// <summary>Moves the old node's data out of the way. Call it before anything in the directory is opened.</summary>
    /// <returns>Null if no rebuild is planned.</returns>
    /// <exception cref="FolderRefusedException">The plan is damaged.</exception>
    public static NodeRebuild? Begin(string folder)
    {
        string file = Path.Combine(folder, FileName);
        if (!File.Exists(file))
        {
            return null;
        }

        try
        {
            NodeRebuild rebuild = new(folder, RebuildPlan.Parser.ParseFrom(File.ReadAllBytes(file)));
            rebuild.SetAside();
            return rebuild;
        }
        catch (InvalidProtocolBufferException)
        {
            throw new FolderRefusedException($"The file {file} is damaged. {FolderRefusedException.Remedy}");
        }
    }

    /// <summary>Call it when the cluster has removed the old node.</summary>
    public void End()
    {
        File.Delete(Path.Combine(folder, FileName));
        DurableFile.SyncFolder(folder);
    }

    private void SetAside()
    {
        string root = Path.Combine(folder, "set-aside");
        string kept = Path.Combine(root, Path.GetFileName(plan.KeptAs));
        if (NodeIdentity.Find(folder) is { } node && ClusterClient.NameOf(node.Incarnation) == plan.Incarnation)
        {
            Directory.CreateDirectory(kept);
            DurableFile.SyncFolder(root);
            foreach (string name in s_copied.Where(name => !plan.Deletes && File.Exists(Path.Combine(folder, name))))
            {
                DurableFile.ReplaceSecret(Path.Combine(kept, name), File.ReadAllBytes(Path.Combine(folder, name)));
            }

            foreach (string name in s_moved.Where(name => Path.Exists(Path.Combine(folder, name))))
            {
                Directory.Move(Path.Combine(folder, name), Path.Combine(kept, name));
                DurableFile.SyncFolder(kept);
                DurableFile.SyncFolder(folder);
            }
        }

        if (plan.Deletes && Directory.Exists(kept))
        {
            Directory.Delete(kept, recursive: true);
        }
    }
}
