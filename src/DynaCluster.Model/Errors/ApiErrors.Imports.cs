namespace DynaCluster.Model.Errors;

/// <summary>Errors from table imports and bulk imports.</summary>
public static partial class ApiErrors
{
    public static ApiError ImportNotFound { get; } = new(
        "ImportNotFoundException", 400, "The specified import was not found.");

    public static ApiError ImportArnNotFound(string arn)
        => ImportNotFound with { Message = $"Import not found: Import with arn: {arn} doesn't exist" };

    public static ApiError ImportConflict { get; } = new(
        "ImportConflictException", 400, "Import conflict: Duplicate request detected with conflicting parameters");

    public static ApiError ImportArnInvalid { get; } = Validation("Invalid Import ARN");

    public static ApiError ImportTokenInvalid { get; } = Validation("Invalid Request: Invalid NextToken");

    public static ApiError NoBuckets { get; } = Validation(
        "ImportTable is not supported by a server without buckets. Start the server with --buckets DIR, where each "
        + "subdirectory of DIR is a bucket, or with --buckets s3://, or use `dyna import`.");

    public static ApiError PrefixLeavesBucket { get; } = Validation(
        "S3KeyPrefix must be a path inside the bucket's directory. It cannot start with a slash or contain a '..' "
        + "segment or a backslash.");

    public static ApiError LoadMalformed { get; } = Validation(
        $"The bulk import is invalid. It can have at most {Limits.LoadRowsMax} rows, numbered from 0, and its "
        + $"description can have at most {Limits.ImportJobBytesMax} bytes. A stream and deletion protection can be "
        + "enabled only after the table is ACTIVE.");

    public static ApiError LoadEnded { get; } = ResourceNotFound(
        "This import is no longer loading the table. Either the table was deleted or the import has ended.");

    public static ApiError ImportOptionsUnfit(string format)
        => InvalidRequest($"Unsupported InputFormatOptions for the given input format: {format}.");

    public static ApiError BucketUnreachable(string reason)
        => Unavailable($"The import was not started, because the bucket could not be read: {reason}");

    public static ApiError TooManyImports(string table) => LimitExceeded(
        $"The cluster keeps at most {Limits.ImportJobsMax} imports, and the oldest has not ended. Wait for it to end, "
        + $"or delete its table {table}.");
}
