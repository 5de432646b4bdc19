using DynaCluster.Archive.Formats;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Jobs.Backups;

/// <summary>The Denies of a rewind's caller, as of the latest catalog. Not thread-safe.</summary>
internal sealed class RewindDenies(JobContext context, Job job)
{
    private CatalogSnapshot? _catalog;
    private RewindDenial? _denial;

    /// <summary>It changes with the caller and the policies; 0 if no Deny may apply.</summary>
    /// <exception cref="ApiException">The caller or the table is gone.</exception>
    public ulong Digest => Find()?.Digest ?? 0;

    /// <inheritdoc cref="Digest" path="/exception"/>
    public bool ApplyTo(in ArchiveRecord change) => Find()?.Applies(change.New, change.Old) == true;

    private RewindDenial? Find()
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        if (job.Rewind.Caller is not null && !ReferenceEquals(catalog, _catalog))
        {
            Outcome<RewindDenial?> found = context.Router.FindRewindDenial(job);
            (_denial, _catalog) = (found.Error is { } error ? throw new ApiException(error) : found.Value, catalog);
        }

        return _denial;
    }
}
