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
            ILookup<uint, TableStatisticsResponse?> counts = await CountAsync(some, token);
            TableHoldings?[] samples = [.. some.Select(one => SampleOf(
                one, backups.Remove(one.Id, out TableHoldings? own) ? own.Resources[0].BackupBytes : 0,
                [.. counts[one.Id]]))];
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
        if (!coordinators.LeadsCatalog)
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

    /// <returns>By table, the response of each group, or null where there was none.</returns>
    private async Task<ILookup<uint, TableStatisticsResponse?>> CountAsync(
        TableDefinition[] tables, CancellationToken token)
    {
        tables = [.. tables.Where(static one => one.Status is TableStatus.Active or TableStatus.Updating)];
        TableStatisticsResponse?[][] groups = tables.Length == 0 ? [] : await Task.WhenAll(
            context.Catalog.Current.Map!.Owners.Select(range => CountAsync(range, tables, token))); // there is a table
        return groups.SelectMany(group => tables.Zip(group))
            .ToLookup(static one => one.First.Id, static one => one.Second);
    }

    private async Task<TableStatisticsResponse?[]> CountAsync(
        (uint Group, ulong Epoch) range, TableDefinition[] tables, CancellationToken token)
    {
        TableStatisticsRequest request = new()
        {
            Target = new Target
            {
                Group = range.Group,
                RangeEpoch = range.Epoch,
                Table = tables[0].Id,
                SchemaVersion = tables[0].Version,
            },
            AcceptsStale = true,
            OtherTables = { tables.Skip(1).Select(static one => one.Id) },
        };
        Outcome<TableStatisticsResponse> answer = await context.AskAsync(request, token);
        TableStatisticsResponse? first = answer.Error is null ? answer.Value : null;
        IEnumerable<TableStatisticsResponse?> others = first?.Others.Count == tables.Length - 1
            ? first.Others
            : (await Task.WhenAll(tables.Skip(1).Select(one => CountAsync(range, [one], token))))
                .Select(static one => one[0]);
        return [first, .. others];
    }

    /// <returns>Null if a group did not answer. The next sample then covers this one's time too.</returns>
    private static TableHoldings? SampleOf(TableDefinition table, long backupBytes, TableStatisticsResponse?[] groups)
    {
        if (groups.Contains(null))
        {
            return null;
        }

        long BytesOf(CapacityResource resource) => groups.OfType<TableStatisticsResponse>().Sum(group
            => resource.Index is { } index
                ? group.Indexes.Where(one => one.Index == index.Id).Sum(static one => one.SizeBytes)
                : group.SizeBytes + group.Indexes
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
        HashSet<JobId> fulls = []; // their files count once, also after the full backup itself is deleted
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
                tables[job.Table.Id].Resources[0].BackupBytes +=
                    (job.Id.Equals(job.Backup.Full) ? 0 : job.StoredBytes)
                    + (job.Backup.Full is { } full && fulls.Add(full) ? job.Backup.FullBytes : 0);
            }

            query = new JobQuery(query) { Id = jobs[^1].Id };
        }

        return page.Error is null ? tables : null;
    }
}
