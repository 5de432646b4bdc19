namespace DynaCluster.Client.Errors;

/// <summary>The request was throttled until the retries ran out.</summary>
public sealed class ThrottlingException : DynaException
{
    public ThrottlingException()
    {
    }

    public ThrottlingException(string message)
        : base(message)
    {
    }

    public ThrottlingException(string message, Exception inner)
        : base(message, inner)
    {
    }

    /// <summary>DynamoDB's throttling reason, such as TableWriteProvisionedThroughputExceeded; null if the server
    /// names none.</summary>
    public string? Reason { get; init; }

    /// <summary>The ARN of the table or index that was throttled; null if the server names none.</summary>
    public string? Resource { get; init; }
}
