namespace DynaCluster.Model.Errors;

/// <summary>The outcome of one action in a cancelled transaction.</summary>
/// <param name="Code">DynamoDB's reason code; None if the action had no error.</param>
/// <param name="Message">Null if the code is None.</param>
/// <param name="Item">The item that failed the condition, as an encoded map, if the caller requested it.</param>
public sealed record CancellationReason(string Code, string? Message = null, ReadOnlyMemory<byte> Item = default)
{
    public static CancellationReason None { get; } = new("None");

    /// <param name="error">Of the action alone.</param>
    public static CancellationReason Of(ApiError error)
    {
        ArgumentNullException.ThrowIfNull(error);
        return new CancellationReason(
            error.Type switch
            {
                "ValidationException" => "ValidationError",
                ApiErrors.ThrottlingType => "ThrottlingError",
                _ => error.Type.EndsWith("Exception", StringComparison.Ordinal)
                    ? error.Type[..^"Exception".Length]
                    : error.Type,
            },
            error.Message, error.Item);
    }
}
