namespace DynaCluster.Model.Errors;

/// <summary>The errors of bulk puts and filtered exports.</summary>
public static partial class ApiErrors
{
    public static ApiError BulkPutWithoutBuckets { get; } = Validation(
        "StartBulkPutItems is not supported by a server without buckets. Start the server with --buckets DIR, where "
        + "each subdirectory of DIR is a bucket, or with --buckets s3://, or use `dyna import`.");

    public static ApiError BulkPutTokenMismatch { get; } = new(
        "IdempotentParameterMismatchException",
        400,
        "Specified idempotent token was already used with different request parameters within the idempotency window");

    public static ApiError BulkPutOfGlobalTable { get; } = Validation(
        "StartBulkPutItems does not support global tables. Use `dyna import` instead.");

    public static ApiError BulkPutEnded { get; } = Unavailable("The bulk put has ended.");

    public static ApiError BulkPutKeyMismatch { get; } = Validation(
        "S3SseKmsKeyId is required if S3SseAlgorithm is KMS, and not allowed otherwise.");

    public static ApiError BulkOperationArnInvalid { get; } = Validation(
        "Invalid BulkOperationArn. It must have the form arn:aws:dynamodb:REGION:ACCOUNT:bulk-operation/ID.");

    public static ApiError BulkOperationTokenInvalid { get; } = Validation(
        "Invalid NextToken. Use the NextToken of the previous ListBulkOperations response.");

    public static ApiError TooManyBulkPuts { get; } = LimitExceeded(
        $"{Limits.BulkPutsMax} bulk operations of this performance tier are already in progress. Wait for one to end, "
        + "or cancel one.");

    public static ApiError ExportFilterTooLarge { get; } = Validation(
        $"FilterSpecification is too large. Its names and values may have {Limits.ExportFilterBytesMax >> 11} KB, "
        + "counting each one as often as it is used. Use fewer or smaller values.");

    public static ApiError BulkPutInProgress(string table) => ResourceInUse(
        $"A bulk operation is in progress on table {table}. Wait for it to end, or cancel it.");

    public static ApiError BulkPutDuringIndexBuild(string table) => ResourceInUse(
        $"An index of table {table} is being created. Retry when it is ACTIVE.");

    public static ApiError BulkOperationNotFound(string arn)
        => ResourceNotFound($"Requested resource not found: Bulk operation: {arn} not found");

    public static ApiError BulkOperationEnded(string status)
        => Validation($"The bulk operation cannot be cancelled, because its status is {status}.");

    /// <summary>Whether a value could not be parsed at all, as opposed to breaking a rule. A value without a type, such
    /// as {"S": null}, is well-formed.</summary>
    public static bool IsUnparsable(ApiError error)
        => error == AttributeValueAmbiguous || error.Message.Contains(NotNumeric, StringComparison.Ordinal);
}
