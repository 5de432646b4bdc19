using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules of rewinds. While one is active, its table's schema makes the groups keep tombstones.</summary>
public sealed partial class JobRules
{
    private static void SetRewind(TableDefinition table, bool isRunning)
    {
        table.Version++;
        (table.Recording.Rewind, table.Recording.IsSettled) = (isRunning ? table.Version : 0, false);
    }

    private ApiError? BeginRewind(Job job)
    {
        if (FindSource(job) is not { Status: TableStatus.Active or TableStatus.Updating } table)
        {
            return ApiErrors.BackupTableNotFound(job.Table.Name);
        }

        ApiError? error = edit.ReadNodes().Require(FeatureLevels.Rewind) is { } unsupported ? unsupported
            : job.Rewind.Caller is not null && edit.ReadNodes().Require(FeatureLevels.Claims) is { } old ? old
            : RecoveryFacts.CheckRewind(table, job.Rewind, now) is { } invalid ? invalid
            : table.IsGlobal() && !job.Rewind.AllowsGlobal ? ApiErrors.RewindOfGlobalTable
            : FindRewind(table) is { } other ? ApiErrors.RewindInUse(table.Name, other.Id.Name)
            : null;
        if (error is not null)
        {
            return error;
        }

        SetRewind(table, isRunning: true);
        job.Table = table.Clone();
        job.Source = new JobSource { Timeline = _state.Timeline, IsLatest = true };
        job.Rewind.AwaitsRegions = table.IsGlobal();
        edit.Store(new CatalogCounters(edit.ReadCounters()) { HasUsedRewinds = true });
        return null;
    }

    private Job? FindRewind(TableDefinition table)
        => Open.Find(job => job is { IsActive: true, Rewind: not null } && job.Table.Id == table.Id);

    private void EndFinishedRewind(TableDefinition table)
    {
        if (table is { Recording.Rewind: not 0, Status: not TableStatus.Deleting } && FindRewind(table) is null)
        {
            SetRewind(table, isRunning: false);
        }
    }

    private JobResponse NoteRegionsArrived(JobId id)
    {
        if (Open.Find(job => job.Id.Equals(id)) is { Rewind.AwaitsRegions: true } waiting)
        {
            waiting.Rewind.AwaitsRegions = false;
            edit.Store(waiting);
        }

        return new JobResponse();
    }
}
