using Microsoft.Extensions.Logging;

namespace DynaCluster.Jobs.Driving;

/// <summary>The log events of the jobs.</summary>
internal static partial class JobEvents
{
    [LoggerMessage(EventName = "JobDelayed", Level = LogLevel.Warning,
        Message = "The task {Task} failed and is being retried: {Reason}")]
    public static partial void JobDelayed(this ILogger log, string task, string reason);

    [LoggerMessage(EventName = "JobFailed", Level = LogLevel.Error,
        Message = "The {Job} of table {Table} failed: {Reason}")]
    public static partial void JobFailed(this ILogger log, Exception? bug, string job, string table, string reason);

    [LoggerMessage(EventName = "JobCompleted", Level = LogLevel.Information,
        Message = "The {Job} of table {Table} is complete, with {Items} items")]
    public static partial void JobCompleted(this ILogger log, string job, string table, long items);

    [LoggerMessage(EventName = "IncrementGivenUp", Level = LogLevel.Warning,
        Message = "The scheduled backup of table {Table} becomes a full one, because its changes cannot be read: "
            + "{Reason}")]
    public static partial void IncrementGivenUp(this ILogger log, string table, string reason);

    [LoggerMessage(EventName = "FullBackupKept", Level = LogLevel.Warning,
        Message = "The files of a deleted full backup stay in the archive, because {Directory} may need them, although "
            + "it is not a backup of this cluster. If you do not need that directory, delete it")]
    public static partial void FullBackupKept(this ILogger log, string directory);

    [LoggerMessage(EventName = "ArchiveUnusable", Level = LogLevel.Warning,
        Message = "This node cannot use the archive {Location}: {Reason}")]
    public static partial void ArchiveUnusable(this ILogger log, string location, string reason);

    [LoggerMessage(EventName = "TimelineForked", Level = LogLevel.Warning,
        Message = "Another cluster with the same identity has written to {Timeline} in the archive: this data "
            + "directory is an older copy, or it was cloned. This cluster starts a new timeline, and point-in-time "
            + "recovery restarts. `dyna backup list --lost` shows the old timeline")]
    public static partial void TimelineForked(this ILogger log, string timeline);

    [LoggerMessage(EventName = "ArchiveWatched", Level = LogLevel.Information,
        Message = "The cluster did not stop cleanly, so it may be a copy of a running one. It watches the archive for "
            + "{Seconds:F0} s before it writes there")]
    public static partial void ArchiveWatched(this ILogger log, double seconds);

    [LoggerMessage(EventName = "TwinFound", Level = LogLevel.Error,
        Message = "This cluster is a copy of one that still writes to {Timeline} in the archive, so it suspends its "
            + "Kinesis deliveries. Stop it, or run dyna node confirm once the other one has stopped")]
    public static partial void TwinFound(this ILogger log, string timeline);

    [LoggerMessage(EventName = "ArchiveKeepsFiles", Level = LogLevel.Warning,
        Message = "The archive's bucket rejects deletes, so expired files and deleted backups keep their space. If "
            + "that is not intended, allow s3:DeleteObject. {Reason}")]
    public static partial void ArchiveKeepsFiles(this ILogger log, string reason);

    [LoggerMessage(EventName = "DeletedTableCopied", Level = LogLevel.Warning,
        Message = "Table {Table} is copied again before it is deleted, because the archive cannot give its system "
            + "backup: {Reason}")]
    public static partial void DeletedTableCopied(this ILogger log, string table, string reason);
}
