using System.Text;
using System.Text.Json;
using DynaCluster.Cli.Moving;

namespace DynaCluster.Cli.Triggers;

/// <summary>The outcome of one invocation, interpreted by Lambda's rules.</summary>
/// <param name="Error">Why the invocation failed, or null if it succeeded.</param>
/// <param name="IsUnavailable">The handler did not run, so the failure says nothing about the records.</param>
internal sealed record HandlerResponse(string? Error = null, bool IsUnavailable = false)
{
    private const int ExcerptBytes = 300;

    public byte[] Body { get; init; } = [];

    /// <summary>Whether the body names failed records, which count only in a partial batch response.</summary>
    public bool ListsFailures => Body.AsSpan().IndexOf("itemIdentifier"u8) >= 0
        && Parse(Body).At("batchItemFailures") is { ValueKind: JsonValueKind.Array } list && list.GetArrayLength() > 0;

    /// <summary>
    /// Lambda reports a function error with status 200 and the header X-Amz-Function-Error. Its runtime emulator sends
    /// status 200 with only an error object, or with plain text after a timeout.
    /// </summary>
    public static HandlerResponse OfHttp(int status, bool hasErrorHeader, byte[] body)
    {
        if (status is < 200 or > 299)
        {
            return new($"HTTP {status} {Excerpt(body)}".TrimEnd(), IsUnavailable: status is 429 or 503);
        }

        JsonElement json = body.AsSpan().IndexOf("\"error"u8) >= 0 ? Parse(body) : default;
        return hasErrorHeader || json.Has("errorType") || json.Has("errorMessage")
            || body.AsSpan().StartsWith("Task timed out after "u8)
            ? new($"function error {Excerpt(body)}")
            : new() { Body = body };
    }

    /// <summary>Returns how many records at the start of the batch succeeded, and why the next one did not.</summary>
    /// <param name="isPartial">Whether the body is a partial batch response.</param>
    public (int Succeeded, string? Error) Evaluate(string[] sequenceNumbers, bool isPartial)
    {
        if (Error is not null || !isPartial || Body.AsSpan().Trim(" \t\r\n"u8).IsEmpty)
        {
            return (Error is null ? sequenceNumbers.Length : 0, Error);
        }

        JsonElement json = Parse(Body);
        JsonElement failures = json.At("batchItemFailures");
        int first = (json.ValueKind, failures.ValueKind) switch
        {
            (JsonValueKind.Object or JsonValueKind.Null, JsonValueKind.Undefined) => sequenceNumbers.Length,
            (_, JsonValueKind.Array) => failures.EnumerateArray()
                .Select(failure => Array.IndexOf(sequenceNumbers, failure.Text("itemIdentifier")))
                .Append(sequenceNumbers.Length).Min(),
            _ => -1,
        };
        return first >= 0
            ? (first, first < sequenceNumbers.Length ? "listed in batchItemFailures" : null)
            : (0, $"invalid response {Excerpt(Body)}; return batchItemFailures with a SequenceNumber of the batch as "
                + "each itemIdentifier");
    }

    private static string Excerpt(byte[] body)
        => Encoding.UTF8.GetString(body, 0, Math.Min(body.Length, ExcerptBytes)).ReplaceLineEndings(" ").Trim();

    private static JsonElement Parse(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body, LambdaEvent.Reading);
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
