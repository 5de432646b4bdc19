using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Server.Folders;

namespace DynaCluster.Server.Security;

/// <summary>Makes older versions reject the data directory once the cluster has accepted this node, and whenever a
/// feature level ends rollback. A node that was refused can still return to its previous version.</summary>
internal sealed class FolderGuard(CatalogView catalog, DataFolder folder, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private int _reader;

    protected override Task ActAsync()
    {
        Task replaced = catalog.Replaced;
        int reader = FolderManifest.ReaderOf(catalog.Current.Cluster.UsedLevel);
        if (reader > _reader)
        {
            folder.RequireReader(_reader = reader);
        }

        return replaced.WaitAsync(Stopping);
    }
}
