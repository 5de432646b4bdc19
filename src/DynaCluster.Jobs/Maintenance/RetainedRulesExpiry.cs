using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>Deletes the last policy and tags of a deleted table when nothing of the table is left. It runs on the
/// catalog's leader.</summary>
internal sealed class RetainedRulesExpiry(JobContext context)
{
    private const int BatchMax = 500;

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
        => catalog.Access.DeletedTableCount == 0 ? [] : [new JobTask("expiry of retained policies", 0, RunAsync)];

    private async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            await context.DelayAsync(context.Settings.Period, token);

            // The snapshot comes first, because a table that it shows as deleted gets no new backup.
            CatalogSnapshot catalog = context.Catalog.Current;
            HashSet<string> needed =
            [
                .. (await context.Summaries.ListAsync(JobKind.Backup, token))
                    .Concat(await context.Summaries.ListAsync(JobKind.Export, token))
                    .Select(static job => job.Table.Id)
                    .Concat(catalog.Streams.Select(static stream => stream.Table)).Select(AccessRecords.NameOf),
            ];

            // An earlier timeline may have backups that the catalog does not list.
            IEnumerable<AccessChange> deletions =
                from rules in catalog.Access.Of(AccessKind.DeletedTable)
                where !needed.Contains(rules.Name) && rules.TableCreatedAtMs > catalog.Recovery.ForkedAtMs
                let record = new AccessRecord { Kind = rules.Kind, Name = rules.Name, TableName = rules.TableName }
                select new AccessChange { Action = AccessAction.Delete, Record = record };
            foreach (AccessChange[] batch in deletions.Chunk(BatchMax))
            {
                CatalogRequest change = new() { Identity = new() { Access = new() { Changes = { batch } } } };
                await context.WithDeadlineAsync(
                    deadline => context.Partitions.ChangeCatalogAsync(change, deadline), token);
            }
        }
    }
}
