using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Server.Folders;

namespace DynaCluster.Server.Security;

/// <summary>
/// Makes older versions reject the data directory as soon as this node learns that its cluster requires
/// authentication, or has policies or strongly consistent tables.
/// </summary>
internal sealed class FolderGuard(CatalogView catalog, DataFolder folder, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private int _reader;

    protected override Task ActAsync()
    {
        Task replaced = catalog.Replaced;
        int reader = catalog.Current.Identities switch
        {
            _ when catalog.Current.GlobalTables.Values.Any(static table => table.Schema.OwnerEpoch != 0)
                => FolderManifest.StrongReader,
            { HasPolicies: true } => FolderManifest.PoliciesReader,
            { CredentialsRequired: true } => FolderManifest.CredentialsReader,
            _ => 0,
        };
        if (reader > _reader)
        {
            folder.RequireReader(_reader = reader);
        }

        return replaced.WaitAsync(Stopping);
    }
}
