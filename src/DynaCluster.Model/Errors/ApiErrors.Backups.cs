namespace DynaCluster.Model.Errors;

/// <summary>Errors from the validation of backup, restore and export requests.</summary>
public static partial class ApiErrors
{
    /// <summary>Why a backup failed whose time was not fixed soon enough.</summary>
    public const string BackupStartTooSlow = "Not all partition groups responded in time. Check `dyna status`, and "
        + "for a strongly consistent global table `dyna region status`.";

    public static ApiError BackupArnInvalid { get; } = Validation("Invalid Backup ARN");

    public static ApiError ExportArnInvalid { get; } = Validation("Invalid Export ARN");

    public static ApiError ExportTokenInvalid { get; } = InvalidRequest("Invalid NextToken");

    public static ApiError BackupRangeInvalid { get; } = InvalidRequest(
        "TimeRangeLowerBound must not be after TimeRangeUpperBound");

    public static ApiError RestoreTimeAmbiguous { get; } = InvalidRequest(
        "Either one of RestoreDateTime or UseLatestRestorableTime must be specified, but not both");

    public static ApiError RestoreSourceAmbiguous { get; } = InvalidRequest(
        "Must provide exactly one of SourceTableArn and SourceTableName");

    public static ApiError RestoreThroughputMissing { get; } = InvalidRequest(
        "Must override ProvisionedThroughput if BillingMode is overridden to PROVISIONED");

    public static ApiError RestoreThroughputOnDemand { get; } = InvalidRequest(
        "Cannot override ProvisionedThroughput if BillingMode is overridden to PAY_PER_REQUEST");

    public static ApiError ExportFromTimeMissing { get; } = InvalidRequest(
        "An INCREMENTAL_EXPORT needs an IncrementalExportSpecification with ExportFromTime");

    public static ApiError ExportTimeOfIncrement { get; } = InvalidRequest(
        "An INCREMENTAL_EXPORT cannot have an ExportTime. Use ExportToTime in IncrementalExportSpecification");

    public static ApiError ExportIncrementOfFull { get; } = InvalidRequest(
        "IncrementalExportSpecification can be specified only if ExportType is INCREMENTAL_EXPORT");

    public static ApiError ExportPeriodInvalid { get; } = new(
        "InvalidExportTimeException",
        400,
        "The period from ExportFromTime to ExportToTime must be at least 15 minutes and at most 24 hours");

    public static ApiError ExportKeyWithoutKms { get; } = InvalidRequest(
        "S3SseKmsKeyId can be specified only if S3SseAlgorithm is KMS");

    public static ApiError ExportKmsOfDirectory { get; } = Validation(
        "S3SseAlgorithm KMS is not supported, because this server's buckets are directories. Omit it, or start the "
        + "server with --buckets s3://.");

    public static ApiError ExportPrefixLeavesBucket { get; } = Validation(
        "S3Prefix must be a path inside the bucket. It cannot start with a slash or contain a '..' segment or a "
        + "backslash.");

    public static ApiError ExportWithoutBuckets { get; } = Validation(
        "ExportTableToPointInTime is not supported by a server without buckets. Start the server with --buckets DIR "
        + "or --buckets s3://, or use `dyna export --at`.");

    public static ApiError ExportWithoutArchive { get; } = Validation(
        "This node cannot export to its --buckets directory, because it cannot read the archive. Start the node with "
        + "--archive, or send the request to a storage node.");

    public static ApiError JobNotStarted(string job, string reason)
        => Unavailable($"The {job} was not started. {reason}");

    public static ApiError ExportNotFound(string arn)
        => new("ExportNotFoundException", 400, $"Export not found: {arn}");

    public static ApiError NotATableArn(string member) => InvalidRequest($"{member} must be the ARN of a table");

    public static ApiError SystemBackupKept(string arn, long expiresAtMs) => InvalidRequest(
        $"User is not allowed to delete the system backup with arn {arn}. It will automatically expire on "
        + TimeText(expiresAtMs));

    public static ApiError RestoreIndexUnknown(string index) => InvalidRequest(
        $"Index {index} does not match a secondary index that existed in the source table and cannot be created "
        + "during the restore operation");

    public static ApiError RestoreIndexThroughputMissing(string index) => InvalidRequest(
        $"Must specify ProvisionedThroughput for index {index} in GlobalSecondaryIndexOverride if BillingMode is "
        + "overridden to PROVISIONED");

    private static ApiError InvalidRequest(string message) => Validation("Invalid Request: " + message);
}
