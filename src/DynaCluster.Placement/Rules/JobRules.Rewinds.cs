using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>The rules of rewinds. While one is active, its table's schema makes the groups keep tombstones.</summary>
public sealed partial class JobRules
{
    /// <param name="running">Null if the rewind has ended.</param>
    private static void SetRewind(TableDefinition table, RewindJob? running)
    {
        table.Version++;
        (table.Recording.Rewind, table.Recording.IsSettled) = (running is null ? 0 : table.Version, false);
        table.Recording.IsRewindAimed = running?.Aim is not null;
        table.Recording.RewoundAttributes.Clear();
        table.Recording.RewoundAttributes.Add(running?.Aim?.Attributes ?? []);
    }

    private ApiError? BeginRewind(Job job)
    {
        if (FindSource(job) is not { Status: TableStatus.Active or TableStatus.Updating } table)
        {
            return ApiErrors.BackupTableNotFound(job.Table.Name);
        }

        ApiError? error = RecoveryFacts.CheckRewind(table, job.Rewind, now) is { } invalid ? invalid
            : table.IsGlobal() && !job.Rewind.AllowsGlobal ? ApiErrors.RewindOfGlobalTable
            : FindRewind(table) is { } other ? ApiErrors.RewindInUse(table.Name, other.Id.Name)
            : null;
        if (error is not null)
        {
            return error;
        }

        SetRewind(table, job.Rewind);
        job.Table = table.Clone();
        job.Source = new JobSource { Timeline = _state.Timeline, IsLatest = true };
        job.Rewind.AwaitsRegions = table.IsGlobal();
        return null;
    }

    private Job? FindRewind(TableDefinition table)
        => Open.Find(job => job is { IsActive: true, Rewind: not null } && job.Table.Id == table.Id);

    private void EndFinishedRewind(TableDefinition table)
    {
        if (table is { Recording.Rewind: not 0, Status: not TableStatus.Deleting } && FindRewind(table) is null)
        {
            SetRewind(table, running: null);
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
