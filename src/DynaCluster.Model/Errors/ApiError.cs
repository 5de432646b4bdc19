namespace DynaCluster.Model.Errors;

/// <summary>
/// An error as the API caller receives it, in DynamoDB's wording. Created only by <see cref="ApiErrors"/>.
/// </summary>
/// <param name="Type">DynamoDB's exception name without namespace, e.g. ValidationException.</param>
/// <param name="Status">HTTP status: 400, 403, 413, 500 or 503.</param>
/// <param name="Message">DynamoDB's wording.</param>
public sealed record ApiError(string Type, int Status, string Message)
{
    /// <summary>Set if code reacts to this error. Branch on it, never on the message.</summary>
    public ErrorCode Code { get; init; }

    /// <summary>The same as the service's current validation words it; null: in the same words.</summary>
    public string? Current { get; init; }

    /// <summary>Never counted as a violation of its request: it counts its own, or what it says depends on the
    /// table.</summary>
    public bool IsWhole { get; init; }

    /// <summary>Because of a value that nests so deep that the service reads the whole request in another
    /// way.</summary>
    public bool IsOfDepth { get; init; }

    /// <summary>Because an index is missing or not filled yet, which its type does not say.</summary>
    public bool IsOfAbsentIndex { get; init; }

    /// <summary>Because the table is a replica that is being created. Another region may report it as ACTIVE already.
    /// </summary>
    public bool IsOfNewReplica { get; init; }

    /// <summary>Encoded map: the item that failed a condition, when the caller asked for it.</summary>
    public ReadOnlyMemory<byte> Item { get; init; }

    /// <summary>Of a cancelled transaction: what became of each action. Else null.</summary>
    public IReadOnlyList<CancellationReason>? Reasons { get; init; }

    /// <summary>Set if a group has throttled the request. The router turns it into a reason.</summary>
    public Throttle? Throttle { get; init; }

    public ThrottlingReason? ThrottlingReason { get; init; }

    /// <summary>DynamoDB bytes of the item that failed a condition, 0: there was none. Charged, never shown.</summary>
    public uint ItemBytes { get; init; }
}
