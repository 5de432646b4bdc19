using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Server.Folders;

namespace DynaCluster.Server.Security;

/// <summary>
/// Makes older versions reject the data directory as soon as this node learns that a feature level has ended rollback.
/// </summary>
internal sealed class FolderGuard(CatalogView catalog, DataFolder folder, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private int _reader = FolderManifest.ReaderNeeded;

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
