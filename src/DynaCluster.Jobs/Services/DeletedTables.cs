using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>Finds the recovery history of a deleted table for a restore or an export.</summary>
internal sealed class DeletedTables(JobContext context)
{
    /// <summary>Returns a job that reads a history as of a time, or as of the deletion.</summary>
    /// <param name="timeline">The one that has the history's files.</param>
    public static Job Select(DeletedHistory history, ArchiveSelection selection, string timeline)
    {
        long timeMs = selection.TimeMs;
        ApiError? error = timeMs == 0 ? null
            : timeMs < history.EarliestMs || timeMs > history.LatestMs
                ? ApiErrors.InvalidRecoveryTime(false, history.EarliestMs, history.LatestMs) with { Current = null }
            : RecoveryFacts.CheckGaps(history.Table, timeMs, isExport: false);
        return error is not null ? throw new ApiException(error) : new Job
        {
            Table = history.Table,
            Time = timeMs == 0 ? history.Backup.Time : HybridTime.Of(timeMs),
            Source = new JobSource
            {
                Timeline = timeline,
                IsLost = true, // the catalog no longer has the table
                AllowsInexact = selection.AllowsInexact || timeMs == 0,
            },
        };
    }

    /// <summary>A name alone means the live table. If there is none, it means the only deleted one.</summary>
    /// <returns>Null if the selection means the live table, or no table.</returns>
    public async Task<DeletedHistory?> FindAsync(
        ArchiveSelection selection, TableDefinition? live, CancellationToken token)
    {
        if (selection.Deleted is null && live is { Status: not TableStatus.Deleting }
            && (selection.TimeMs == 0 || selection.TimeMs >= live.CreatedAtMs))
        {
            return null;
        }

        DeletedHistory[] all =
        [
            .. DeletedHistory.Of(
                await context.ListJobsAsync(JobKind.Backup, selection.TableName, token), context.NowMs)
                .Where(history => history.Table.Name == selection.TableName),
        ];
        if (selection.Deleted is { } id)
        {
            return Array.Find(all, history => history.Backup.Id.Name == id.Name)
                ?? throw new ApiException(ApiErrors.HistoryMissing(selection.TableName, id.Name));
        }

        return all switch
        {
            [] => null,
            [var only] when live is null || live.Id == only.Table.Id => only,
            _ => throw new ApiException(ApiErrors.NameReused(
                selection.TableName,
                all.Reverse().Select(static one => (one.Backup.Id.Name, one.EarliestMs, one.LatestMs)))),
        };
    }
}
