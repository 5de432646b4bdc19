namespace DynaCluster.Model.Errors;

/// <summary>Errors of transactions.</summary>
public static partial class ApiErrors
{
    public static ApiError TransactionActionAmbiguous { get; } = Validation(
        "TransactItems can only contain one of Check, Put, Update or Delete");

    /// <summary>Over gRPC, where actions are requests that have such members when they stand alone.</summary>
    public static ApiError TransactionActionAnswers { get; } = Validation(
        "An action in a transaction cannot set ReturnValues, ReturnConsumedCapacity or ReturnItemCollectionMetrics. "
        + "Set the last two on the transaction itself; ReturnValues is available only outside transactions");

    /// <summary>The item is locked by another transaction.</summary>
    public static ApiError TransactionConflict { get; } = new(
        "TransactionConflictException", 400, "Transaction is ongoing for the item");

    /// <summary>The same request is on its way already; SDKs send it again after a while.</summary>
    public static ApiError TransactionInProgress { get; } = new(
        "TransactionInProgressException", 400, "The transaction with the given request token is already in progress.");

    public static ApiError TransactionDuplicates { get; } = Validation(
        "Transaction request cannot include multiple operations on one item");

    public static ApiError TransactionTooLarge(long bytes)
        => Validation($"Transaction payload size cannot exceed 4MB. Payload Size: {bytes}");

    public static ApiError TransactionEffectsTooLarge { get; } = Validation(
        "Transaction size cannot exceed 8MB in one partition group, including index entries and stream records. "
        + "Split it into smaller transactions.");

    public static ApiError RequestTooLargeToForward { get; } = Validation(
        "The request is too large to forward to the node that stores its items. Split it into smaller requests.");

    public static ApiError TransactionReadsTooMuch { get; } = Validation(
        "Transaction response size cannot exceed 4MB. Read fewer items in one transaction.");

    public static ApiError TokenMismatch { get; } = new(
        "IdempotentParameterMismatchException", 400,
        "Specified idempotent token was used with different request parameters within the idempotency window");

    /// <param name="reasons">Of all actions, in order.</param>
    public static ApiError TransactionCancelled(IReadOnlyList<CancellationReason> reasons) => new(
        "TransactionCanceledException", 400,
        "Transaction cancelled, please refer cancellation reasons for specific reasons "
        + $"[{string.Join(", ", reasons.Select(static reason => reason.Code))}]")
    {
        Reasons = reasons,
    };
}
