using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;

namespace DynaCluster.Replication.Services;

/// <summary>Chooses from where a region that was rolled back copies each global table, and starts that.</summary>
internal sealed class RegionRejoin(ReplicatorParts parts, RegionLinks links)
{
    public static IEnumerable<TableDefinition> StoppedTables(CatalogSnapshot catalog) => catalog.GlobalTables.Values
        .Select(static table => table.Definition)
        .Where(table => catalog.IsRolledBack && table.IsGlobal()
            && table.Status is TableStatus.Active or TableStatus.Updating)
        .OrderBy(static table => table.Name, StringComparer.Ordinal);

    public async Task<RejoinRegionResponse> RunAsync(RejoinRegionRequest request, CancellationToken token)
    {
        await parts.Client.RefreshCatalogAsync(token);
        CatalogSnapshot catalog = parts.Catalog.Current;
        TableDefinition[] sources = ChooseSources(catalog, request.Source);
        if (FindObjection(catalog, request.Source, sources) is { } refusal)
        {
            return new RejoinRegionResponse { Refusal = refusal };
        }

        RejoinRegionResponse response = new();
        response.Sources.Add(sources.DistinctBy(static table => table.Name)
            .ToDictionary(static table => table.Name, static table => table.Global.Own()!.Region)); // it is active
        response.Notes.Add(
            from table in StoppedTables(catalog)
            where response.Sources.ContainsKey(table.Name) && table.Kinesis.Count > 0
            select $"Enable the Kinesis destination of {table.Name} again.");
        response.Notes.Add(
            from table in StoppedTables(catalog)
            where !response.Sources.ContainsKey(table.Name) && request.Source != catalog.Cluster.Region
            select $"{table.Name} keeps its older data as an independent table, because no other region has it as a "
                + "replica of this one any more. Delete it if you do not need it.");
        if (request.OnlyChecks)
        {
            return response;
        }

        // A replica that never became usable has accepted no write, and cannot be backed up.
        RollbackChange change = new() { Era = catalog.Cluster.RegionStanding.Era, Sources = { sources } };
        change.SavedTables.Add(catalog.GlobalTables.Values.Select(static table => table.Definition)
            .Where(static table => table.Status == TableStatus.Creating).Select(static table => table.Id));
        foreach (JobId id in request.Verifications)
        {
            change.SavedTables.Add(await FindSavedTableAsync(id, catalog.Cluster.RegionStanding, token));
        }

        Outcome<TableDefinition> outcome =
            await parts.Client.ChangeCatalogAsync(new CatalogRequest { Rollback = change }, token);
        await parts.Client.RefreshCatalogAsync(token);
        return outcome.Error is { } error ? new RejoinRegionResponse { Refusal = error.Message } : response;
    }

    private static bool IsIntact(RegionLink? link) => link?.Health is { Problem: LinkHealth.OwnRollback };

    /// <summary>The tables that an intact region has in full, and in which it still lists this one.</summary>
    private TableDefinition[] ChooseSources(CatalogSnapshot catalog, string preferred) =>
    [
        .. links.All.Where(IsIntact).OrderByDescending(link => link.Definition.Name == preferred)
            .SelectMany(static link => link.News.Values.Select(static news => news.Definition))
            .Where(table => table.Global.Own() is { Status: TableReplicaStatus.Active }
                && !table.Global.IsMirror() // it ships nothing
                && table.Global.Find(RegionId.Of(catalog.Cluster.Region))?.IsDestination() == true)
            .DistinctBy(static table => table.Global.Id).OrderBy(static table => table.Name, StringComparer.Ordinal),
    ];

    private string? FindObjection(CatalogSnapshot catalog, string source, TableDefinition[] sources)
    {
        string own = catalog.Cluster.Region;
        if (!catalog.IsRolledBack)
        {
            return $"{own} is not rolled back. Run the command in the region that `dyna region status` names.";
        }

        if (catalog.Cluster.IsStretch())
        {
            return "A stretch cluster cannot rejoin. Promote a replica of each of its tables, and create a new stretch "
                + "cluster; see docs/runbooks/strong-tables.md.";
        }

        if (links.All.FirstOrDefault(static link => link.Health.Problem == LinkHealth.OwnClone) is { } peer)
        {
            return $"This is a clone: {peer.Definition.Name} still exchanges data with another copy of {own}. Stop "
                + "this one. If you have just stopped the other one for good, run the command again.";
        }

        if (Array.Find(sources, table => catalog.Find(table.Name)?.Definition is { } local
            && local.Status != TableStatus.Deleting && !table.Global.Id.Equals(local.Global?.Id)) is { Name: var name })
        {
            return $"{name} cannot be copied, because the table of that name in {own} is not its replica. It may be "
                + $"from before the replica was added. Run `dyna backup create {name}`, delete that table here, and "
                + "run this command again.";
        }

        if (source.Length > 0 && source != own
            && !IsIntact(links.All.FirstOrDefault(link => link.Definition.Name == source)))
        {
            return $"{source} is unknown, unreachable or rolled back itself; see `dyna region status`. If all regions "
                + $"are rolled back, first run `dyna region rejoin --source {source}` in that one.";
        }

        return (
            from table in StoppedTables(catalog).ExceptBy(sources.Select(one => one.Global.Id), one => one.Global.Id)
            from replica in table.Global.Others().Where(GlobalTables.IsDestination)
            let link = links.Find(replica.RegionId)
            where !IsIntact(link) && !(source == own && link is { Health.IsRolledBack: true })
            select link is { Health.IsRolledBack: true }
                ? $"All regions with {table.Name} are rolled back. Choose the one whose data stays, and run `dyna "
                    + "region rejoin --source NAME` with its name: first there, and then in the others."
                : $"{table.Name} cannot be copied, because {replica.Region} does not respond. Retry when it does, or "
                    + $"run `dyna region remove {replica.Region} --lost` and then this command, which keeps this "
                    + "region's data.").FirstOrDefault();
    }

    /// <returns>The id of the table that a verified backup holds as it is now; 0 if the job shows no such backup.
    /// </returns>
    private async Task<uint> FindSavedTableAsync(JobId verification, RegionStanding standing, CancellationToken token)
        => await FindJobAsync(verification, token) is
        { Id.Kind: JobKind.Verify, Phase: JobPhase.Completed, Source.Backup: { } id }
            && await FindJobAsync(id, token) is { Phase: JobPhase.Completed } backup
            && HybridTime.Milliseconds(backup.Time) >= standing.StoppedAtMs
            ? backup.Table.Id
            : 0;

    private async Task<Job?> FindJobAsync(JobId id, CancellationToken token)
        => await parts.Client.AskJobsAsync(new JobRequest { Query = new JobQuery { Id = id } }, token)
            is { Error: null } outcome
            ? outcome.Value.Job
            : null;
}
