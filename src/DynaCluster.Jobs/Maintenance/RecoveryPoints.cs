using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>The newest time to which the archive alone restores each table. The catalog's leader derives it from the
/// journal states and backup lists that its other tasks read anyway. Thread-safe.</summary>
internal sealed class RecoveryPoints(JobContext context)
{
    /// <summary>For a table without any protection. It leaves room for a daily backup that a script makes.</summary>
    private static readonly TimeSpan s_unprotectedAge = TimeSpan.FromHours(26);

    private volatile Dictionary<uint, long>? _backupsMs;
    private volatile int _damagedCount;
    private long _archivedMs;

    /// <summary>The available backups that have failed a verification; 0 unless this node leads the catalog.</summary>
    public int DamagedBackups => context.Cluster.Leads(0) ? _damagedCount : 0;

    /// <param name="groups">The states of all groups.</param>
    public void NoteJournals(IEnumerable<JournalState?> groups) => Volatile.Write(
        ref _archivedMs, HybridTime.Milliseconds(groups.Min(static group => group?.Archived.Resolved ?? 0)));

    /// <param name="damaged">The backups whose last verification, or that of their full backup, failed.</param>
    public void NoteBackups(IEnumerable<Job> backups, HashSet<JobId> damaged)
    {
        ILookup<bool, Job> byDamage =
            backups.Where(static job => job.Phase == JobPhase.Completed).ToLookup(job => damaged.Contains(job.Id));
        _damagedCount = byDamage[true].Count();
        _backupsMs = byDamage[false].GroupBy(static job => job.Table.Id).ToDictionary(
            static one => one.Key, static one => HybridTime.Milliseconds(one.Max(static job => job.Time)));
    }

    /// <summary>The age of each table's newest recovery point, or of the table if it has none, and the age that its
    /// settings should not let it exceed. A table is left out while that is unknown.</summary>
    public IEnumerable<(string Table, double Seconds, double LimitSeconds)> Ages()
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        Dictionary<uint, long>? backups = catalog.Recovery.ArchiveId == 0 ? [] : _backupsMs;
        long archivedMs = Volatile.Read(ref _archivedMs);
        return from table in context.Cluster.Leads(0) ? catalog.UserTables() : []
               let journalMs = table.RecoveryWindow is { CopiedAtMs: > 0 } window && archivedMs > 0
                   ? Math.Max(archivedMs, HybridTime.Milliseconds(window.Since))
                   : 0
               where table.Status is TableStatus.Active or TableStatus.Updating && (journalMs > 0 || backups != null)
               let pointMs = Math.Max(Math.Max(journalMs, backups?.GetValueOrDefault(table.Id) ?? 0), table.CreatedAtMs)
               select (table.Name, Math.Max(0, context.NowMs - pointMs) / 1000.0, LimitOf(table).TotalSeconds);
    }

    private TimeSpan LimitOf(TableDefinition table) => table switch
    {
        { RecoveryPeriodDays: > 0 } => context.Settings.StaleAge,
        { BackupSchedule: { } schedule }
            => TimeSpan.FromMilliseconds(Math.Min(2.0 * schedule.IntervalMs, TimeSpan.MaxValue.TotalMilliseconds / 2))
                + context.Settings.StaleAge,
        _ => s_unprotectedAge,
    };
}
