using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Journals;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>Begins the jobs that nobody requests: base copies, scheduled backups and the system backups of deleted
/// tables. It also starts and restarts recovery windows. It runs on the catalog's leader.</summary>
internal sealed class RecoveryScheduler(JobContext context, RecoveryPoints points)
{
    private const int BaseCopiesMax = 64;

    /// <summary>The others wait for their turn, so that users can still begin backups.</summary>
    private const int ScheduledBackupsMax = 32;

    private const int StatusPollTicks = 10;

    private volatile Journals _journals = new([], 0, []);
    private volatile bool _copiesWait;
    private volatile bool _backupsWait;

    private OpenJobs Open
    {
        get
        {
            CatalogSnapshot catalog = context.Catalog.Current;
            return field = field is { } known && ReferenceEquals(known.Catalog, catalog) ? known : new(catalog);
        }
    }

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
    {
        if (catalog.Tables.Protected.Any(static table => table.Definition is { RecoveryPeriodDays: > 0 }
            or { BackupSchedule: not null }))
        {
            yield return new JobTask("backup scheduling", 0, ScheduleAsync);
        }

        if (catalog.Tables.Protected.Any(static table => table.Definition.RecoveryWindow is not null))
        {
            yield return new JobTask("journal status", 0, PollAsync);
        }
    }

    private async Task PollAsync(CancellationToken token)
    {
        while (true)
        {
            (uint, JournalResponse Response)[] all = await context.WithDeadlineAsync(
                async deadline => await context.Partitions.AskAllAsync(
                    static (group, epoch) => JournalRequest.StatusOf(group, epoch), deadline),
                token);
            JournalState[] states = [.. all.Select(static one => one.Response.State).OfType<JournalState>()];
            _journals = new Journals(
                Array.FindAll(states, static one => one.GapTime != 0),
                states.Sum(static one => one.ClockResets),
                JournalState.SumBytes(states));
            points.NoteJournals(all.Select(static one => one.Response.State));
            await context.DelayAsync(StatusPollTicks * context.Settings.Tick, token);
        }
    }

    /// <summary>Examines all protected tables once per tick, and in between only those that have changed.</summary>
    private async Task ScheduleAsync(CancellationToken token)
    {
        CatalogTables? examined = null;
        long roundAt = 0;
        while (true)
        {
            Task replaced = context.Catalog.Replaced;
            CatalogTables tables = context.Catalog.Current.Tables;
            if (examined is null || context.Time.GetElapsedTime(roundAt) >= context.Settings.Tick)
            {
                (examined, roundAt) = (null, context.Time.GetTimestamp());
            }

            IEnumerable<TableEntry> some = examined is null ? tables.Protected : tables.ChangesSince(examined).Stored;
            await ExamineAsync(some.Select(static one => one.Definition), isAll: examined is null, token);
            examined = tables;
            await context.WaitAsync(replaced, context.Settings.Tick, CancellationToken.None).WaitAsync(token);
            await Task.Yield();
        }
    }

    /// <summary>The table that has waited longest gets the next free slot. While any table waits, only a round over all
    /// tables can know which that is.</summary>
    private async Task ExamineAsync(IEnumerable<TableDefinition> tables, bool isAll, CancellationToken token)
    {
        (_copiesWait, _backupsWait) = (_copiesWait && !isAll, _backupsWait && !isAll);
        List<TableDefinition> copies = [], backups = [];
        foreach (TableDefinition table in tables.Where(static one
            => one is not ({ RecoveryPeriodDays: 0, BackupSchedule: null } or { Status: TableStatus.Creating })))
        {
            if (FindUrgentStep(table) is { } request)
            {
                await SendAsync(request, token);
                continue;
            }

            copies.AddRange(!_copiesWait && NeedsCopy(table) ? [table] : []);
            backups.AddRange(!_backupsWait && NeedsBackup(table) ? [table] : []);
        }

        _copiesWait |= !await BeginAllAsync(
            copies.OrderBy(static one => Math.Max(one.RecoveryWindow.CopiedAtMs, one.RecoveryWindow.FailedAtMs))
                .Select(NewCopy),
            static open => open.BaseCopies < BaseCopiesMax, token);
        _backupsWait |= !await BeginAllAsync(
            backups.OrderBy(static one => one.BackupSchedule.LastAtMs).Select(NewBackup),
            static open => open.ScheduledBackups < ScheduledBackupsMax, token);
    }

    /// <returns>False if a job has found no free slot.</returns>
    private async Task<bool> BeginAllAsync(IEnumerable<Job> jobs, Predicate<OpenJobs> hasSlot, CancellationToken token)
    {
        foreach (Job job in jobs)
        {
            if (!hasSlot(Open))
            {
                return false;
            }

            await SendAsync(Begin(job), token);
        }

        return true;
    }

    private async Task SendAsync(JobRequest request, CancellationToken token)
    {
        try
        {
            await context.AskCatalogAsync(request, token);
        }
        catch (ApiException rejected) when (rejected.Error.Status < 500)
        {
            // The table has changed, or too many jobs are open. The next round decides again.
        }
    }

    /// <returns>The request for a system backup or for a new window, which need no slot; null if neither is due.
    /// </returns>
    private JobRequest? FindUrgentStep(TableDefinition table)
    {
        OpenJobs open = Open;
        bool isDeleting = table.Status == TableStatus.Deleting;
        RecoveryWindow? window = table.RecoveryWindow;
        if (isDeleting && window is not null
            && !open.ByTable[table.Id].Any(static job => job.Backup is { IsSystem: true }))
        {
            Job system = NewJob(JobKind.Backup, table);
            (system.Id.Number, system.Source) = (0, new JobSource());
            system.Backup = new BackupJob { Name = $"{table.Name}$DeletedTableBackup", IsSystem = true };
            return Begin(system);
        }

        WindowChange change = new() { TableName = table.Name, Table = table.Id };
        ulong fork = HybridTime.Of(open.Catalog.Recovery.ForkedAtMs);
        if (window is { Since: > 0 } && window.Since < fork)
        {
            // The earlier times are in the old timeline.
            change.GapTime = Math.Max(fork, window.ContinuousSince + 1);
        }
        else
        {
            change = JournalGaps.FindUnlisted(table, _journals.WithGaps) ?? change;
        }

        bool isDue = window is null ? table.RecoveryPeriodDays > 0 && !isDeleting : change.GapTime != 0;
        return isDue && open.HasArchive ? new JobRequest { Window = change } : null;
    }

    private bool NeedsCopy(TableDefinition table)
        => table.RecoveryWindow is { } window && IsCopyDue(table, window)
            && Open is { HasArchive: true } open && !open.ByTable[table.Id].Any(static job => job.BaseCopy is not null);

    private bool NeedsBackup(TableDefinition table)
        => table is { BackupSchedule: { } schedule, Status: not TableStatus.Deleting }
            && context.NowMs >= schedule.FirstAtMs
            && HasPassed(schedule.LastAtMs, TimeSpan.FromMilliseconds(schedule.IntervalMs))
            && Open is { HasArchive: true } open && !open.ByTable[table.Id].Any(static job => job.Backup is not null);

    private Job NewCopy(TableDefinition table)
    {
        Job copy = NewJob(JobKind.BaseCopy, table);
        bool compares = HasPassed(table.RecoveryWindow.VerifiedAtMs, context.Settings.VerifyInterval);
        copy.BaseCopy = new BaseCopyJob { Compares = compares, IsScheduled = true };
        return copy;
    }

    private Job NewBackup(TableDefinition table)
    {
        Job backup = NewJob(JobKind.Backup, table);
        backup.Backup = new BackupJob { Name = "scheduled", IsScheduled = true };
        backup.Table.BackupSchedule = table.BackupSchedule;
        return backup;
    }

    /// <summary>A restore then reads at most about twice the table's size plus one file, and the journal always
    /// reaches a copy. After a group has set its clock back, exact restores need a new copy.</summary>
    private bool IsCopyDue(TableDefinition table, RecoveryWindow window)
    {
        JobSettings settings = context.Settings;
        long convertedAtMs = context.Catalog.Current.Cluster.Encryption?.ConvertedAtMs ?? 0;
        return HasPassed(window.FailedAtMs, settings.Period) && (window.CopiedAtMs == 0
            || _journals.ClockResets > window.ClockResets
            || (table.Status != TableStatus.Deleting
                && window.CopiedAtMs < convertedAtMs && !context.IsInFuture(convertedAtMs)) // for new keys
            || (table.Status != TableStatus.Deleting && HasPassed(window.CopiedAtMs, settings.SweepInterval)
                && (HasPassed(window.CopiedAtMs, TimeSpan.FromDays(table.RecoveryPeriodDays) / 2)
                    || HasPassed(window.VerifiedAtMs, settings.VerifyInterval)
                    || _journals.Bytes.GetValueOrDefault(table.Id) - window.JournalBytes
                        > Math.Max(window.CopyBytes, settings.FileBytes))));
    }

    private bool HasPassed(long sinceMs, TimeSpan duration)
        => context.NowMs - sinceMs >= duration.TotalMilliseconds || context.IsInFuture(sinceMs);

    private Job NewJob(JobKind kind, TableDefinition table)
        => new() { Id = context.NewId(kind), Table = new TableDefinition { Name = table.Name, Id = table.Id } };

    private static JobRequest Begin(Job job) => new() { Begin = new BeginJob { Job = job } };

    /// <summary>The journal states of all groups together.</summary>
    private sealed record Journals(JournalState[] WithGaps, long ClockResets, Dictionary<uint, long> Bytes);

    /// <summary>What the decisions for all tables need of one catalog.</summary>
    private sealed class OpenJobs(CatalogSnapshot catalog)
    {
        public CatalogSnapshot Catalog { get; } = catalog;

        public bool HasArchive { get; } = RecoveryFacts.CheckArchive(catalog.Recovery, catalog.Nodes.Values) is null;

        public ILookup<uint, Job> ByTable { get; } =
            catalog.Jobs.Where(static job => job.IsActive).ToLookup(static job => job.Table.Id);

        public int BaseCopies { get; } = catalog.Jobs.Count(static job => job.BaseCopy is not null);

        public int ScheduledBackups { get; } =
            catalog.Jobs.Count(static job => job is { IsActive: true, Backup.IsScheduled: true });
    }
}
