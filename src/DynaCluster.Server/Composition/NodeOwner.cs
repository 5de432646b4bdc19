using DynaCluster.Model.Encryption;
using DynaCluster.Node.Cluster;
using DynaCluster.Server.Folders;
using DynaCluster.Server.Inspection;

namespace DynaCluster.Server.Composition;

/// <summary>Keeps the manifest, site and keys of the data directory in step with what the node stores.</summary>
internal sealed class NodeOwner(
    DataFolder folder, NodeKeys keys, SiteGuard site, NextStartMonitor nextStart, Action restart)
    : INodeOwner
{
    public bool IsNextStartBlocked => nextStart.IsBlocked;

    public void NoteIdentified(NodeIdentity identity)
    {
        folder.Complete(identity.DataGroups);
        site.NoteIdentified(folder.IsNew);
        if (folder.IsNew && identity.Node == DiskNode.FounderId && !keys.IsThrowaway)
        {
            keys.AdvanceTo(1); // the node creates the cluster, so no catalog can tell it to encrypt
        }
    }

    public void Restart() => restart();
}
