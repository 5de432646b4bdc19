namespace DynaCluster.Model;

// Backups, point-in-time recovery and exports.
public static partial class Limits
{
    /// <summary>The longest recovery period, the default one, and how long a deleted table's backup is kept.</summary>
    public const int RecoveryPeriodDaysMax = 35;

    /// <summary>Markers that wait for the archive. Beyond this, a new marker replaces the newest one.</summary>
    public const int JournalMarkersMax = 256;

    /// <summary>A page of items or changes that a job reads from a group ends after this many bytes.</summary>
    public const int ArchivePageBytes = 64 * 1024;

    /// <summary>DynamoDB's limit on concurrent restores.</summary>
    public const int RestoresMax = 50;

    /// <summary>Jobs in one response of the catalog's leader.</summary>
    public const int JobPageMax = 100;

    /// <summary>The changes in one response of ReadHistory, unless the caller asks for another number.</summary>
    public const int HistoryChangesDefault = 100;

    public const int HistoryChangesMax = 10_000;

    public const int ScheduledBackupsKeptMax = 1000;

    public static readonly TimeSpan BackupIntervalMin = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan BackupIntervalMax = TimeSpan.FromDays(366);

    /// <summary>No new incremental backup refers to a full one of this age.</summary>
    public static readonly TimeSpan FullBackupAgeMax = TimeSpan.FromDays(30);
}
