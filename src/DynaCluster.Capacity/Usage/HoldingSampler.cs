using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Usage;

/// <summary>
/// On the catalog's leader, adds the provisioned units, stored bytes and backups of every table to the usage records
/// four times an hour, and deletes the records that are too old or too many.
/// </summary>
internal sealed class HoldingSampler(Coordinators coordinators, CapacityContext context)
    : BackgroundTask(context.Failed)
{
    private const long IntervalMs = UsageRules.HourMs / 4;
    private const int TablesPerChange = 32;
    private const int TrimsPerRoundMax = 100;

    /// <summary>Samples the holdings since the previous sample. Any node may do so at any time.</summary>
    /// <param name="table">The name of the one table to sample, or empty for all.</param>
    public async Task SampleAsync(long untilMs, string table, CancellationToken token)
    {
        if (await ListBackupsAsync(table, token) is not { } backups)
        {
            return; // the next sample covers this one's time too
        }

        TableDefinition[] tables =
        [
            .. context.Catalog.Current.UserTables()
                .Where(one => (table.Length == 0 || one.Name == table) && TriggerTag.Of(one) is null),
        ];
        foreach (TableDefinition[] some in tables.Chunk(TablesPerChange))
        {
            TableHoldings?[] samples = await Task.WhenAll(some.Select(one => SampleAsync(
                one, backups.Remove(one.Id, out TableHoldings? own) ? own.Resources[0].BackupBytes : 0, token)));
            if (!await TrySendAsync(untilMs, samples.OfType<TableHoldings>(), token))
            {
                return;
            }
        }

        foreach (TableHoldings[] deleted in backups.Values.Chunk(TablesPerChange))
        {
            await TrySendAsync(untilMs, deleted, token);
        }
    }

    protected override async Task ActAsync()
    {
        await context.WaitForNextAsync(IntervalMs, 0, Stopping);
        if (!coordinators.LeadsCatalog || !context.Catalog.Current.SupportsCapacity)
        {
            return;
        }

        await SampleAsync((context.UnixMs + (IntervalMs / 2)) / IntervalMs * IntervalMs, "", Stopping);
        for (int round = 0; round < TrimsPerRoundMax; round++)
        {
            Outcome<CapacityResponse> oldest =
                await context.AskAsync(new CapacityRequest { OldestUsage = true }, Stopping);
            if (oldest.Error is not null || oldest.Value.Trim is not { Keys.Count: > 0 } trim
                || await context.ChangeAsync(new CapacityChange { Trim = trim }, Stopping) is not null)
            {
                return;
            }
        }
    }

    private async Task<bool> TrySendAsync(long untilMs, IEnumerable<TableHoldings> tables, CancellationToken token)
        => await context.ChangeAsync(
            new CapacityChange { Samples = new HoldingSamples { UntilMs = untilMs, Tables = { tables } } },
            token) is null;

    /// <returns>Null if a group did not answer. The next sample then covers this one's time too.</returns>
    private async Task<TableHoldings?> SampleAsync(TableDefinition table, long backupBytes, CancellationToken token)
    {
        IEnumerable<(uint Group, ulong Epoch)> groups = table.Status is TableStatus.Active or TableStatus.Updating
            ? context.Catalog.Current.Map!.Owners // there is a table
            : [];
        Outcome<TableStatisticsResponse>[] answers = await Task.WhenAll(groups.Select(range => context.AskAsync(
            new TableStatisticsRequest
            {
                Target = new Target
                {
                    Group = range.Group,
                    RangeEpoch = range.Epoch,
                    Table = table.Id,
                    SchemaVersion = table.Version,
                },
                AcceptsStale = true,
            },
            token)));
        if (answers.Any(static answer => answer.Error is not null))
        {
            return null;
        }

        long BytesOf(CapacityResource resource) => answers.Sum(answer => resource.Index is { } index
            ? answer.Value.Indexes.Where(one => one.Index == index.Id).Sum(static one => one.SizeBytes)
            : answer.Value.SizeBytes + answer.Value.Indexes
                .Where(one => one.Index < GlobalIndexSchema.FirstId
                    || table.VectorIndexes.Any(own => own.Id == one.Index))
                .Sum(static one => one.SizeBytes));

        TableHoldings sample = new() { Table = table.Id, Name = table.Name, CreatedAtMs = table.CreatedAtMs };
        sample.Resources.Add(CapacityResource.AllOf(table).Select(resource => new Holdings
        {
            Index = resource.IndexName,
            ReadUnits = resource.Units(isWrite: false),
            WriteUnits = resource.Units(isWrite: true),
            StoredBytes = BytesOf(resource),
        }));
        sample.Resources[0].BackupBytes = backupBytes;
        sample.Resources[0].RecoveryBytes = table.RecoveryWindow?.CopyBytes ?? 0;
        return sample;
    }

    /// <returns>For each table that has backups, the sample that is right if the table has been deleted. Null if
    /// the catalog did not answer.</returns>
    private async Task<Dictionary<uint, TableHoldings>?> ListBackupsAsync(string table, CancellationToken token)
    {
        Dictionary<uint, TableHoldings> tables = [];
        JobQuery query = new() { Id = new JobId { Kind = JobKind.Backup }, Limit = int.MaxValue, TableName = table };
        Outcome<JobResponse> page;
        while ((page = await context.AskAsync(new JobRequest { Query = query }, token))
            is { Error: null, Value.Jobs: [_, ..] jobs })
        {
            foreach (Job job in jobs.Where(static one => one.Phase == JobPhase.Completed))
            {
                tables.TryAdd(job.Table.Id, new TableHoldings
                {
                    Table = job.Table.Id,
                    Name = job.Table.Name,
                    CreatedAtMs = job.Table.CreatedAtMs,
                    IsDeleted = true,
                    Resources = { new Holdings() },
                });
                tables[job.Table.Id].Resources[0].BackupBytes += job.StoredBytes;
            }

            query = new JobQuery(query) { Id = jobs[^1].Id };
        }

        return page.Error is null ? tables : null;
    }
}
