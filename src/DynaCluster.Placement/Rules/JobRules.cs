using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>
/// The catalog's rules for the archive, its jobs and point-in-time recovery. An instance evaluates one change. It reads
/// each record once and stores the changed ones at the end, so one rule can build on another.
/// </summary>
public sealed partial class JobRules(CatalogEdit edit, DateTimeOffset now, Random random)
{
    private const int RecentIdsMax = 16;

    private readonly RecoveryState _state = edit.ReadRecovery();
    private readonly Dictionary<string, TableDefinition?> _tables = [];
    private readonly long _nowMs = now.ToUnixTimeMilliseconds();
    private List<Job>? _open;

    /// <summary>A job that was read before <see cref="Open"/>, which must then have the same instance.</summary>
    private Job? _noted;

    private List<Job> Open => _open ??=
        [.. _state.OpenJobs.Select(id => id.Equals(_noted?.Id) ? _noted : edit.FindJob(id)).OfType<Job>()];

    public Outcome<JobResponse> Apply(JobRequest request)
    {
        Outcome<JobResponse> outcome = request.ActionCase switch
        {
            JobRequest.ActionOneofCase.Begin => Begin(request.Begin.Job.Clone(), request.Begin),
            JobRequest.ActionOneofCase.Note => Note(request.Note),
            JobRequest.ActionOneofCase.BulkPut => NoteBulkPut(request.BulkPut),
            JobRequest.ActionOneofCase.Delete => Delete(request.Delete),
            JobRequest.ActionOneofCase.DiscardHistory => DiscardHistory(request.DiscardHistory),
            JobRequest.ActionOneofCase.Report => Report(request.Report),
            JobRequest.ActionOneofCase.Timeline => ChangeTimeline(request.Timeline),
            JobRequest.ActionOneofCase.Window => ChangeWindow(request.Window),
            JobRequest.ActionOneofCase.Schedule => ChangeSchedule(request.Schedule),
            JobRequest.ActionOneofCase.RetentionTimeMs => SetRetentionTime(request.RetentionTimeMs),
            JobRequest.ActionOneofCase.TwinTimeline => SetTwin(request.TwinTimeline),
            JobRequest.ActionOneofCase.Retirement => AddRetirement(request.Retirement),
            JobRequest.ActionOneofCase.RegionsArrived => NoteRegionsArrived(request.RegionsArrived),
            JobRequest.ActionOneofCase.DefaultProtection => SetDefaultProtection(request.DefaultProtection),
            _ => ApiErrors.OperationNotSupported("This change to jobs"), // an action of a newer version
        };
        Save();
        return outcome;
    }

    /// <summary>UpdateContinuousBackups. Without a usable archive, only a table that already has the setting may repeat
    /// it; its recording starts when the archive is there.</summary>
    public Outcome<TableDefinition> Protect(ProtectTableChange change)
    {
        if (FindTable(change.Table) is not { Status: not TableStatus.Deleting, Restore: null } table)
        {
            return ApiErrors.BackupTableNotFound(change.Table);
        }

        if (change.RecoveryPeriodDays > 0 && table.RecoveryPeriodDays == 0 && UseArchive() is { } unavailable)
        {
            return unavailable;
        }

        table.RecoveryPeriodDays = change.RecoveryPeriodDays;
        if (change.RecoveryPeriodDays == 0)
        {
            EndWindow(table, "Point-in-time recovery was disabled.");
        }

        StartWindow(table);
        Save();
        edit.Store(table); // also if nothing changed, because the caller may look for its request id
        return table;
    }

    private TableDefinition? FindTable(string name)
        => _tables.TryGetValue(name, out TableDefinition? table) ? table : _tables[name] = edit.FindTable(name);

    private TableDefinition? FindTable(string name, uint id)
        => FindTable(name) is { } table && table.Id == id ? table : null;

    /// <summary>Stores what has changed. A table is recorded while its recovery window or a job needs it.</summary>
    private void Save()
    {
        foreach (TableDefinition table in _tables.Values.OfType<TableDefinition>())
        {
            bool isNeeded = table.RecoveryWindow is not null
                || Open.Exists(job => job is { IsActive: true, Source: null } && job.Table.Id == table.Id);
            if (table.Status != TableStatus.Deleting && isNeeded != (table.Recording?.IsActive ?? false))
            {
                SetRecording(table, isNeeded);
            }

            EndFinishedRewind(table);
            if (!table.Equals(edit.FindTable(table.Name)))
            {
                edit.Store(table);
            }
        }

        if (!_state.Equals(edit.ReadRecovery()))
        {
            edit.Store(_state);
        }
    }

    private static void SetRecording(TableDefinition table, bool isActive)
    {
        uint generation = (table.Recording?.Generation ?? 0) + (isActive ? 1u : 0u);
        table.Recording = new TableRecording { Generation = generation, IsActive = isActive };
        table.Version++;
    }

    /// <summary>Binds the cluster to its archive on first use.</summary>
    private ApiError? UseArchive()
    {
        List<NodeDefinition> nodes = edit.ReadNodes();
        ApiError? error = RecoveryFacts.CheckArchive(_state, nodes);
        if (error is null && _state.ArchiveId == 0)
        {
            _state.ArchiveId = RecoveryFacts.ArchiveIdOf(_state, nodes);
            _state.RetentionTimeMs = _nowMs;
            StartTimeline();
        }

        return error;
    }

    private void StartTimeline()
    {
        _state.Timeline = $"{edit.FindCluster()?.ClusterId}/{JobId.Create(default, now, random).Name}";
        _state.Sequence = 0;
        _state.RecentIds.Clear();
    }

    private JobResponse Report(ArchiveReport report)
    {
        HashSet<ulong> nodes = [.. RecoveryFacts.StorageNodes(edit.ReadNodes()).Select(static node => node.Id)];
        ArchiveReport[] reports =
        [
            .. _state.Reports.Where(old => old.Node != report.Node && nodes.Contains(old.Node)).Append(report)
                .OrderBy(static one => one.Node),
        ];
        _state.Reports.Clear();
        _state.Reports.Add(reports);
        return new JobResponse();
    }

    private JobResponse SetRetentionTime(long timeMs)
    {
        _state.RetentionTimeMs = timeMs;
        return new JobResponse();
    }

    private JobResponse SetTwin(string timeline)
    {
        _state.TwinTimeline = timeline;
        return new JobResponse();
    }

    private JobResponse AddRetirement(Retirement retirement)
    {
        if (_state.Retirements.FirstOrDefault(one => one.ClusterId == retirement.ClusterId) is { } earlier)
        {
            _state.Retirements.Remove(earlier);
        }

        _state.Retirements.Add(retirement);
        return new JobResponse();
    }

    private JobResponse ChangeTimeline(TimelineChange change)
    {
        if (change.Timeline != _state.Timeline || change.Sequence != _state.Sequence)
        {
            return new JobResponse();
        }

        if (change.Forks)
        {
            StartTimeline();
            _state.ForkedAtMs = _nowMs;
            foreach (Job job in Open.FindAll(static job => job is { IsActive: true, Restore: null, BulkPut: null }))
            {
                Fail(job, "", "The cluster moved to a new timeline, because its archive was replaced or another "
                    + "cluster with the same identity uses it. Start the job again.");
            }

            return new JobResponse();
        }

        _state.Sequence++;
        _state.RecentIds.Add((ulong)random.NextInt64(1, long.MaxValue));
        if (_state.RecentIds.Count > RecentIdsMax)
        {
            _state.RecentIds.RemoveAt(0);
        }

        return new JobResponse();
    }

    private static ApiError? CheckSchedule(BackupSchedule? schedule)
        => schedule is not { Keep: >= 1 and <= Limits.ScheduledBackupsKeptMax }
            || schedule.IntervalMs < Limits.BackupIntervalMin.TotalMilliseconds ? ApiErrors.ScheduleInvalid : null;

    private Outcome<JobResponse> ChangeSchedule(ScheduleChange change)
    {
        if (FindTable(change.TableName) is not { Status: TableStatus.Active or TableStatus.Updating } table
            || table.Name == SystemTables.AttributeLists)
        {
            return ApiErrors.BackupTableNotFound(change.TableName);
        }

        if (change.Schedule is not { } schedule)
        {
            table.BackupSchedule = null;
            return new JobResponse();
        }

        if ((CheckSchedule(schedule) ?? UseArchive()) is { } error)
        {
            return error;
        }

        table.BackupSchedule = new(schedule) { LastAtMs = table.BackupSchedule?.LastAtMs ?? 0, FirstAtMs = 0 };
        return new JobResponse();
    }
}
