using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;
using DynaCluster.Routing;

namespace DynaCluster.Router.Recovery;

/// <summary>Describes the times to which tables can be restored, and checks requested times. Thread-safe.</summary>
internal sealed class RecoveryWindows(RouterContext context, JobCatalog jobs)
{
    /// <summary>A table that has the setting is reported as ENABLED only if it is protected, or will be once it is
    /// ACTIVE.</summary>
    public static bool IsEnabled(TableDefinition table)
        => table.RecoveryPeriodDays > 0 && (table.RecoveryWindow is not null || table.Status == TableStatus.Creating);

    public async Task<ContinuousBackupsDescription> DescribeAsync(TableDefinition table, CancellationToken token)
    {
        PointInTimeRecoveryDescription recovery = new() { PointInTimeRecoveryStatus = "DISABLED" };
        if (IsEnabled(table))
        {
            long earliest = RecoveryFacts.EarliestMs(table, context.Time.GetUtcNow());
            recovery.PointInTimeRecoveryStatus = "ENABLED";
            recovery.RecoveryPeriodInDays = table.RecoveryPeriodDays;
            recovery.EarliestRestorableDateTimeMs = earliest;
            recovery.LatestRestorableDateTimeMs =
                earliest == 0
                    ? 0
                    : RecoveryFacts.LatestMs(table, (await ReadJournalsAsync(token))?.LatestMs(earliest) ?? 0);
        }

        return new ContinuousBackupsDescription
        {
            ContinuousBackupsStatus = "ENABLED", // DynamoDB reports this for every table
            PointInTimeRecoveryDescription = recovery,
        };
    }

    /// <summary>Waits briefly until a table's recovery window has its earliest time.</summary>
    /// <returns>The table's newest definition, or the given one if the table is gone.</returns>
    public async Task<TableDefinition> WaitForStartAsync(TableDefinition table, CancellationToken token)
    {
        TableDefinition? Find(CatalogSnapshot catalog) => catalog.Tables.Find(table.Id)?.Definition;

        await jobs.WaitAsync(
            catalog => Find(catalog) is not { RecoveryPeriodDays: > 0, RecoveryWindow: null or { Since: 0 } },
            JobCatalog.Patience,
            token);
        return Find(context.Catalog.Current) ?? table;
    }

    /// <summary>Finds the source of a restore or an export, which must have point-in-time recovery.</summary>
    /// <param name="given">The table's name or ARN.</param>
    public async Task<Outcome<TableDefinition>> FindSourceAsync(
        string given, RequestAccess access, CancellationToken token)
    {
        // The setting may just have been enabled through another node.
        Outcome<string> name = jobs.ResolveTable(given);
        if (name.Error is not null || !await context.Partitions.ConfirmCatalogAsync(token))
        {
            return name.Error ?? ApiErrors.CatalogUnconfirmed;
        }

        if (context.FindTable(access, name.Value)?.Definition is not { Status: not TableStatus.Deleting } table)
        {
            return ApiErrors.BackupTableNotFound(given);
        }

        table = await WaitForStartAsync(table, token);
        return table.RecoveryWindow is null ? ApiErrors.RecoveryUnavailable(table.Name) : table;
    }

    /// <param name="requestedMs">Null for the latest time.</param>
    /// <returns>The time to use, in Unix milliseconds.</returns>
    public async Task<Outcome<long>> CheckTimeAsync(
        TableDefinition table, long? requestedMs, bool isExport, CancellationToken token)
    {
        // To the catalog, 0 means the latest time, but here it is a time in 1970.
        Outcome<long> time = RecoveryFacts.CheckTime(
            table, requestedMs is { } given ? Math.Max(1, given) : 0, context.Time.GetUtcNow(), isExport);
        if (time.Error is not null || await ReadJournalsAsync(token) is not { } journals)
        {
            return time;
        }

        long earliest = RecoveryFacts.EarliestMs(table, context.Time.GetUtcNow());
        return context.Options.IsStrict && !isExport && requestedMs > journals.LatestMs(earliest)
            ? ApiErrors.InvalidRecoveryTime(isExport, earliest, journals.LatestMs(earliest))
            : journals.CheckExact(time.Value, isExport) is { } inexact ? inexact
            : time;
    }

    /// <returns>Null if a group does not respond in time.</returns>
    private async Task<JournalStatus?> ReadJournalsAsync(CancellationToken token)
    {
        using CancellationTokenSource late = new(JobCatalog.Patience, context.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            return await JournalStatus.ReadAsync(context.Partitions, context.Catalog.Current.Recovery, either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
