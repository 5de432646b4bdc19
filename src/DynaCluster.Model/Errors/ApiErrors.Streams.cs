namespace DynaCluster.Model.Errors;

/// <summary>Errors of streams.</summary>
public static partial class ApiErrors
{
    public static ApiError InvalidShardIterator { get; } = Validation("Invalid ShardIterator");

    public static ApiError ExpiredIterator { get; } = new(
        "ExpiredIteratorException", 400,
        "The shard iterator has expired: iterators are valid for 15 minutes after they were returned");

    public static ApiError TrimmedData { get; } = new(
        "TrimmedDataAccessException", 400,
        "The operation attempted to read past the oldest stream record in a shard.");

    public static ApiError ShardFilterIncomplete { get; } = InvalidParameter(
        "ShardFilter needs both Type and ShardId");

    public static ApiError StreamNotFound(string arn)
        => ResourceNotFound($"Requested resource not found: Stream: {arn} not found");

    /// <summary>As GetShardIterator says it.</summary>
    public static ApiError StreamMissing { get; } =
        ResourceNotFound("Requested resource not found: Stream does not exist");

    public static ApiError InvalidStreamArn { get; } = Validation("Invalid StreamArn");

    public static ApiError TooManyRecords { get; } =
        InvalidParameter($"Limit should be less than or equal to {Limits.StreamRecordsMax}");

    public static ApiError StartStreamOfOtherTable(string arn)
        => InvalidParameter($"ExclusiveStartStreamArn provided is invalid: {arn}");

    public static ApiError ShardNotFound { get; } =
        ResourceNotFound("Requested resource not found: Shard does not exist");

    public static ApiError SequenceNumberMissing { get; } = InvalidParameter("SequenceNumber cannot be null");

    public static ApiError SequenceNumberOutside { get; } = Validation("Invalid SequenceNumber for the shard");

    public static ApiError TooManyStreams { get; } =
        InvalidParameter($"Limit cannot be greater than the maximum allowed size: {Limits.StreamsPageMax}");

    public static ApiError TimestampMissing { get; } =
        InvalidParameter("Timestamp must be specified when ShardIteratorType is AT_TIMESTAMP");

    public static ApiError TimestampNotExpected { get; } =
        InvalidParameter("Timestamp can only be specified when ShardIteratorType is AT_TIMESTAMP");

    public static ApiError TimestampInFuture { get; } = InvalidParameter(
        "Timestamp cannot be in the future. It is in seconds since 1970; use LATEST to read only new records");
}
