using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Finds out which master keys the archive needs, and takes over another cluster's files on request.</summary>
public sealed class ArchiveKeyService
{
    private static readonly TimeSpan s_surveyDuration = TimeSpan.FromSeconds(15);

    private readonly JobContext _context;
    private readonly ClusterArchive _archive;

    internal ArchiveKeyService(JobContext context, ClusterArchive archive) => (_context, _archive) = (context, archive);

    private ArchiveKeys Keys => _context.Store is EncryptedStore { Encrypts: true } store
        ? store.Keys
        : throw new ApiException(ApiErrors.NotEncrypted("Start every node with --master-key."));

    /// <summary>Reads the archive now, because backups can be added to it without this cluster's knowledge.</summary>
    public async Task<ArchiveKeyUse> SurveyAsync(CancellationToken token)
    {
        using CancellationTokenSource late = new(s_surveyDuration, _context.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        ArchiveKeyUse use = new();
        try
        {
            foreach (string cluster in await ListClustersAsync(either.Token))
            {
                use.Needed.Add((await Keys.FindNeededAsync(cluster, either.Token))
                    .Select(key => new NeededMasterKey { MasterKey = key, Cluster = cluster }));
            }

            await _archive.CheckAsync(either.Token); // a share that was unmounted meanwhile looks empty
        }
        catch (Exception failure) when (failure is IOException or ApiException)
        {
            use.Problem = failure.Message;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            use.Problem = "The check has not finished. Run the command again to continue it.";
        }

        return use;
    }

    /// <exception cref="ApiException">The cluster's files still need another master key.</exception>
    internal async Task TakeOverAsync(string cluster, CancellationToken token)
    {
        ArchiveKeys keys = Keys;
        string? refusal = _context.Catalog.Current.Recovery.TwinTimeline.Length > 0
                ? "This cluster is a copy of a running one, which needs the archive's keys. See `dyna status`."
            : _context.Catalog.Current.CommonMasterKey() == 0
                ? "The nodes differ in their first --master-key. Finish the rotation first."
            : !(await ListClustersAsync(token)).Contains(cluster)
                ? $"The archive has no cluster {cluster}. `dyna backup list --lost` shows the clusters."
            : await keys.RewrapAsync(cluster, token) is [_, ..] missing
                ? "Some files of that cluster were not taken over, because they need the master key "
                    + $"{string.Join(" or ", missing.Select(MasterKeys.Format))}. Give it to the nodes as a second "
                    + "--master-key, and run the command again."
            : null;
        await (refusal is null ? _archive.CheckAsync(token) : throw new ApiException(ApiErrors.Validation(refusal)));
    }

    private async Task<IEnumerable<string>> ListClustersAsync(CancellationToken token)
        => (await _archive.ListDirectoriesAsync("", token)).Where(LostClusters.IsClusterId);
}
