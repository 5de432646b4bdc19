using System.Globalization;

namespace DynaCluster.Model.Errors;

/// <summary>Errors from the catalog's rules for backups, restores and exports.</summary>
public static partial class ApiErrors
{
    public static ApiError ClockTooFarAhead { get; } = Validation(
        "The clock of a partition group is further ahead than --clock-offset-max allows. Check the nodes' clocks, "
        + "and retry a minute after they are right.");

    public static ApiError JournalMoved { get; } =
        Validation(ErrorCode.JournalMoved, "The group's journal position has moved.");

    public static ApiError ScheduleInvalid { get; } = Validation(
        $"A backup schedule needs an interval of at least {Limits.BackupIntervalMin.TotalMinutes} minute, and keeps "
        + $"from 1 to {Limits.ScheduledBackupsKeptMax} backups.");

    public static ApiError ExportConflict { get; } = new(
        "ExportConflictException", 400, "Export conflict: Duplicate request detected with conflicting parameters");

    public static ApiError BackupsUnavailable(string reason)
        => new("ContinuousBackupsUnavailableException", 400, $"Backups are not available: {reason}.");

    public static ApiError BackupNotFound(string arn)
        => new("BackupNotFoundException", 400, $"Backup not found: {arn}");

    public static ApiError BackupInUse(string message) => new("BackupInUseException", 400, message);

    public static ApiError TableBeingBackedUp(string table) => new(
        "ResourceInUseException", 400,
        $"Attempt to change a resource which is still in use: Table is being backed up: {table}");

    public static ApiError RecoveryUnavailable(string table) => new(
        "PointInTimeRecoveryUnavailableException", 400, $"Point in time recovery is not enabled for table '{table}'");

    public static ApiError RestoreTargetExists(string table)
        => new("TableAlreadyExistsException", 400, $"Table already exists: {table}");

    public static ApiError RestoreTargetInUse(string table, string? backupArn) => new(
        "TableInUseException",
        400,
        $"Table: {table} is already being restored" + (backupArn is null ? "" : $" from backup: {backupArn}"));

    public static ApiError TooManyJobs(int limit) => LimitExceeded(
        $"{limit} operations of this kind are already in progress. Wait for one to end; see `dyna backup status`.");

    public static ApiError InvalidRecoveryTime(bool isExport, long earliestMs, long latestMs) => new(
        isExport ? "InvalidExportTimeException" : "InvalidRestoreTimeException",
        400,
        $"{(isExport ? "The export time" : "RestoreDateTime")} must be between the earliest restorable time "
        + $"{TimeText(earliestMs)} and the latest restorable time {TimeText(latestMs)}")
    {
        Current = isExport ? "Export Time is invalid" : null,
    };

    public static ApiError InexactRecoveryTime(bool isExport, long beforeMs, long afterMs) => new(
        isExport ? "InvalidExportTimeException" : "InvalidRestoreTimeException",
        400,
        "The clocks of the nodes disagreed at that time, so the result could contain part of a transaction. The "
        + $"nearest exact times are {TimeText(beforeMs)} and {TimeText(afterMs)}. To accept the risk, use "
        + "`dyna backup restore --inexact`.");

    /// <param name="afterMs">0 if no later time is restorable yet.</param>
    public static ApiError RecoveryTimeInGap(bool isExport, long beforeMs, long afterMs) => new(
        isExport ? "InvalidExportTimeException" : "InvalidRestoreTimeException",
        400,
        $"The table's journal has a gap after {TimeText(beforeMs)}. Choose that time or an earlier one, or "
        + (afterMs == 0 ? "wait for the table's next base copy." : $"one from {TimeText(afterMs)} on."));

    public static ApiError HistoryMissing(string table, string id) => Validation(
        $"No deleted table {table} with the id {id} has a history. `dyna backup status` lists those that do.");

    /// <param name="deleted">The deleted tables that have a history, newest first.</param>
    public static ApiError NameReused(string table, IEnumerable<(string Id, long EarliestMs, long LatestMs)> deleted)
        => Validation(
            $"Several tables have had the name {table}, so choose the deleted one: "
            + string.Join("; ", deleted.Take(5).Select(static one
                => $"--deleted {one.Id} has the times from {TimeText(one.EarliestMs)} to {TimeText(one.LatestMs)}"))
            + ". `dyna backup status` lists all of them.");

    /// <summary>Formats Unix milliseconds as in ISO 8601.</summary>
    public static string TimeText(long unixMs) => DateTimeOffset.FromUnixTimeMilliseconds(unixMs)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
