using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Cli.Moving;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>The patterns of --filter, of which a record must match one.</summary>
internal sealed class RecordFilter
{
    public const int PatternsMax = 10;

    private const string FileScheme = "file://";
    private const int FileBytesMax = 1 << 20;

    private readonly string[] _patterns;

    /// <param name="values">Each is a pattern, Lambda's document {"Filters": […]}, or file://PATH of either.</param>
    /// <exception cref="FormatException">A value is invalid.</exception>
    public RecordFilter(IEnumerable<string> values)
    {
        _patterns = [.. values.Select(Load).SelectMany(PatternsIn)];
        Matches = _patterns.Length <= PatternsMax
            ? ValueRule.AnyOf(_patterns.Select(EventPattern.Parse))
            : throw new FormatException($"Use at most {PatternsMax} patterns, or combine them with $or.");
    }

    public Predicate<JsonElement> Matches { get; }

    /// <summary>The patterns, in a form that does not depend on their order or their white space.</summary>
    public string Text => string.Join(
        '\n',
        _patterns.Select(static one => JsonNode.Parse(one, null, LambdaEvent.Reading)?.ToJsonString())
            .Order(StringComparer.Ordinal));

    /// <summary>Explains each condition that no record of this table can meet.</summary>
    public IEnumerable<string> FindImpossible(TableDescription table)
        => from pattern in _patterns
           from condition in ConditionsOf(JsonElement.Parse(pattern, LambdaEvent.Reading), [])
           where !condition.Test(default)
           let reason = WhyNever(condition.Path, condition.Test, table)
           where reason is not null
           select $"no record can match the condition on {string.Join('.', condition.Path)} in --filter, because "
               + $"{reason}.";

    private static string Load(string value)
    {
        try
        {
            return !value.StartsWith(FileScheme, StringComparison.Ordinal) ? value
                : new FileInfo(value[FileScheme.Length..]) is { Length: <= FileBytesMax } file
                    ? File.ReadAllText(file.FullName)
                : throw new FormatException($"{value} is larger than 1 MiB. Check that it is the right file.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"Cannot read {value}: {e.Message}", e);
        }
    }

    private static string[] PatternsIn(string text)
    {
        JsonElement json;
        try
        {
            json = JsonElement.Parse(text, LambdaEvent.Reading);
        }
        catch (JsonException)
        {
            return [text]; // reported as a pattern
        }

        const string Form = """Write Lambda's document as {"Filters": [{"Pattern": "…"}]}, with at least one filter.""";
        json = json.Has("FilterCriteria") ? json.At("FilterCriteria") : json;
        return !json.Has("Filters") ? [text]
            : json.At("Filters") is { ValueKind: JsonValueKind.Array } filters && filters.GetArrayLength() > 0
                ? [.. filters.EnumerateArray().Select(one => one.Text("Pattern") ?? throw new FormatException(Form))]
            : throw new FormatException(Form);
    }

    private static IEnumerable<(string[] Path, Predicate<JsonElement> Test)> ConditionsOf(
        JsonElement pattern, string[] path) => pattern.EnumerateObject().SelectMany(field => field switch
        {
            { Value.ValueKind: JsonValueKind.Object } => ConditionsOf(field.Value, [.. path, .. field.Name.Split('.')]),
            { Name: "$or" } => field.Value.EnumerateArray().SelectMany(one => ConditionsOf(one, path)),
            _ => [([.. path, .. field.Name.Split('.')],
                ValueRule.AnyOf(field.Value.EnumerateArray().Select(ValueRule.Parse)))],
        });

    /// <returns>Null if a record may meet the condition.</returns>
    private static string? WhyNever(string[] path, Predicate<JsonElement> test, TableDescription table) => path switch
    {
        ["eventName"] => OneOf(test, "\"INSERT\"", "\"MODIFY\"", "\"REMOVE\""),
        ["eventSource"] => OneOf(test, "\"aws:dynamodb\""),
        ["userIdentity", "type"] => OneOf(test, "\"Service\""),
        ["userIdentity", "principalId"] => OneOf(test, "\"dynamodb.amazonaws.com\""),
        ["eventID" or "eventVersion" or "awsRegion" or "eventSourceARN"] => null,
        ["dynamodb", "ApproximateCreationDateTime" or "SequenceNumber" or "SizeBytes" or "StreamViewType"] => null,
        ["dynamodb", "NewImage" or "OldImage", ..] when table.StreamSpecification?.StreamViewType is [_, ..] view
            && !view.Contains(path[1][..3], StringComparison.OrdinalIgnoreCase) => $"the stream's view is {view}",
        ["dynamodb", "Keys", .. var name, "S" or "N" or "B"] when name.Length > 0
            => WhyNoKey(string.Join('.', name), path[^1], table),
        ["dynamodb", "NewImage" or "OldImage", _, .., "BOOL" or "NULL"] => OneOf(test, "true", "false"),
        ["dynamodb", "NewImage" or "OldImage", _, .., "S" or "N" or "B" or "SS" or "NS" or "BS"] => null,
        ["dynamodb", "Keys" or "NewImage" or "OldImage", ..]
            => """a condition must end at an attribute's type, as in {"id": {"S": [{"exists": true}]}}""",
        _ => "a record has no such value. Its members include eventName and dynamodb.NewImage, in this spelling",
    };

    private static string? WhyNoKey(string name, string type, TableDescription table)
        => table.KeySchema.Any(key => key.AttributeName == name)
            && table.AttributeDefinitions.Any(one => one.AttributeName == name && one.AttributeType == type)
            ? null
            : $"the table has no key attribute of that name and the type {type}";

    private static string? OneOf(Predicate<JsonElement> test, params string[] values)
        => Array.Exists(values, value => test(JsonElement.Parse(value)))
            ? null
            : $"its value is always {string.Join(" or ", values)}";
}
