using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Records in the archive and in the catalog that this cluster replaces a lost one. Nodes of the lost cluster
/// that see either record are held.</summary>
internal sealed class ClusterRetirement(JobContext context, ClusterArchive archive)
{
    /// <exception cref="ApiException">The other cluster may be in service.</exception>
    public async Task RunAsync(string timeline, CancellationToken token)
    {
        CatalogSnapshot own = context.Catalog.Current;
        Retirement retirement =
            new() { ClusterId = timeline.Split('/')[0], Successor = own.Cluster.ClusterId, AtMs = context.NowMs };
        Dictionary<string, ArchivedCatalog> catalogs =
            await new LostClusters(archive, own).ReadCatalogsAsync(timeline, token);
        string? refusal = !catalogs.TryGetValue(timeline, out ArchivedCatalog? restored)
                ? "That timeline has no catalog file. `dyna backup list --lost` shows the timelines."
            : restored.IsStaging ? "That timeline is a staging copy, so its source stays in service."
            : retirement.ClusterId == retirement.Successor ? "That is an earlier timeline of this cluster itself."
            : await FindSignOfLifeAsync(retirement.ClusterId, [.. catalogs.Values], token);
        if (refusal is not null)
        {
            throw new ApiException(ApiErrors.Validation($"{refusal} Nothing was retired."));
        }

        await RetirementFiles.WriteAsync(archive, retirement, token);
        await context.AskCatalogAsync(new JobRequest { Retirement = retirement }, token);
    }

    private async Task<string?> FindSignOfLifeAsync(string cluster, ArchivedCatalog[] catalogs, CancellationToken token)
    {
        string[] addresses = [.. catalogs.SelectMany(static one => one.Inventory?.NodeAddresses ?? []).Distinct()];
        string?[] found =
            await Task.WhenAll(addresses.Select(address => context.Host.FindClusterAsync(address, token)));
        long writtenAtMs = catalogs.Where(static one => !one.IsSalvage).Select(static one => one.WrittenAtMs)
            .DefaultIfEmpty().Max();
        TimeSpan left = context.Settings.SilenceOfStopped - TimeSpan.FromMilliseconds(context.NowMs - writtenAtMs);
        return Array.IndexOf(found, cluster) is >= 0 and var at
                ? $"A node of that cluster still responds at {addresses[at]}. Stop all its nodes."
            : left > TimeSpan.Zero
                ? "That cluster has written to the archive a moment ago. Stop all its nodes, and run the command again "
                    + FormattableString.Invariant($"in {Math.Ceiling(left.TotalSeconds)} s.")
            : null;
    }
}
