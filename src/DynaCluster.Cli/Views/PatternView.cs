using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Model;
using DynaCluster.Protocol;
using static DynaCluster.Cli.Views.CapacityText;

namespace DynaCluster.Cli.Views;

/// <summary>The output of dyna patterns. JSON members may be added, but never changed or removed.</summary>
/// <param name="checkedKinds">Null without --check.</param>
internal sealed class PatternView(AccessPatternsResponse response, FindingKind[]? checkedKinds)
{
    public IReadOnlyList<PatternFinding> Findings { get; } =
        [.. response.Findings.Where(one => checkedKinds?.Contains(one.Kind) != false)];

    /// <summary>Whether the absence of findings shows anything.</summary>
    public bool IsComplete => response.TotalRequests > 0 && !Gaps().Any();

    public static string NameOf(FindingKind kind) => JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());

    public IEnumerable<string> Lines()
    {
        string period = $"since {JobView.Time(response.SinceMs)}";
        string advice = Gaps().Any() ? "" : " Run your application against this server, and check its table names.";
        string[] summary = response.TotalRequests == 0
            ? [$"No requests for items were counted {period}.{advice}"]
            : [$"Requests {period}: {Count(response.TotalRequests)}. Patterns: {Count(response.TotalPatterns)}."];
        return
        [
            .. Gaps().Select(static gap => "Warning: " + gap),
            .. summary,
            .. checkedKinds is null && response.TotalRequests > 0 ? PatternLines() : [],
            .. response.TotalRequests > 0 || Findings.Count > 0 ? FindingLines() : [],
        ];
    }

    public JsonObject Json() => new()
    {
        ["since"] = JobView.Time(response.SinceMs),
        ["isComplete"] = checkedKinds is null ? null : IsComplete,
        ["totalRequests"] = response.TotalRequests,
        ["totalPatterns"] = response.TotalPatterns,
        ["droppedRequests"] = response.DroppedRequests,
        ["unreachableNodes"] = Ids(response.UnreachableNodes),
        ["uncountingNodes"] = Ids(response.UncountingNodes),
        ["lateNodes"] = Ids(response.LateNodes),
        ["hasHiddenTables"] = response.HasHiddenTables,
        ["patterns"] = Array(checkedKinds is null ? response.Patterns.Select(Json) : []),
        ["findings"] = Array(Findings.Select(static finding => new JsonObject
        {
            ["kind"] = NameOf(finding.Kind),
            ["table"] = finding.Table,
            ["index"] = NullIfEmpty(finding.Index),
            ["isTableDeleted"] = finding.IsTableDeleted,
            ["pattern"] = finding.Shape is { } shape ? Json(shape) : null,
            ["from"] = JobView.Time(finding.FromMs),
            ["to"] = JobView.Time(finding.ToMs),
            ["evidence"] = finding.Evidence,
            ["remedy"] = finding.Remedy,
            ["updateTable"] = finding.UpdateTable.Length > 0 ? JsonNode.Parse(finding.UpdateTable) : null,
        })),
    };

    private static JsonObject Json(PatternShape shape) => new()
    {
        ["operation"] = shape.Operation,
        ["kind"] = shape.Kind.ToString().ToLowerInvariant(),
        ["table"] = shape.Table,
        ["index"] = NullIfEmpty(shape.Index),
        ["isConsistent"] = shape.IsConsistent,
        ["keyCondition"] = NullIfEmpty(shape.KeyCondition),
        ["condition"] = NullIfEmpty(shape.Condition),
        ["update"] = NullIfEmpty(shape.Update),
        ["projection"] = NullIfEmpty(shape.Projection),
    };

    private static JsonObject Json(AccessPattern pattern) => new()
    {
        ["pattern"] = Json(pattern.Shape),
        ["isTableDeleted"] = pattern.IsTableDeleted,
        ["first"] = JobView.Time(pattern.FirstMs),
        ["last"] = JobView.Time(pattern.LastMs),
        ["requests"] = pattern.Requests,
        ["errors"] = new JsonObject(
            pattern.Errors.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value))),
        ["readUnits"] = pattern.ReadUnits,
        ["writeUnits"] = pattern.WriteUnits,
        ["itemsRead"] = pattern.ItemsRead,
        ["itemsReturned"] = pattern.ItemsReturned,
        ["itemsWritten"] = pattern.ItemsWritten,
        ["totalMilliseconds"] = pattern.TotalMicroseconds / 1000.0,
        ["medianMilliseconds"] = pattern.MedianMicroseconds / 1000.0,
        ["p99Milliseconds"] = pattern.P99Microseconds / 1000.0,
    };

    private static string Milliseconds(long microseconds)
        => (microseconds / 1000.0).ToString(microseconds < 10_000 ? "F2" : "N0", CultureInfo.InvariantCulture);

    private static string Target(string table, string index, bool isDeleted)
        => Name(table, index) + (isDeleted ? " (deleted)" : "");

    /// <summary>The operation, what it does if its name does not say so, and its expressions.</summary>
    private static string Describe(PatternShape shape)
    {
        static string Clause(string word, string text) => text.Length == 0 ? "" : $"  {word}: {text}";
        bool isRead = shape.Kind is PatternKind.Query or PatternKind.Scan or PatternKind.Search;
        string kind = shape.Kind.ToString();
        return shape.Operation
            + (shape.Operation.Contains(kind, StringComparison.Ordinal) ? "" : $" ({kind.ToLowerInvariant()})")
            + (shape.IsConsistent ? " (consistent)" : "") + Clause("key", shape.KeyCondition)
            + Clause("update", shape.Update) + Clause(isRead ? "filter" : "condition", shape.Condition)
            + Clause("projection", shape.Projection);
    }

    private static IEnumerable<string> Lines(PatternFinding finding)
    {
        string[] lines =
        [
            "",
            $"{NameOf(finding.Kind)}: {Target(finding.Table, finding.Index, finding.IsTableDeleted)}",
            .. finding.Shape is { } shape ? [$"  Pattern:   {Describe(shape)}"] : (string[])[],
            $"  Evidence:  {finding.Evidence}",
            $"  Observed:  {JobView.Time(finding.FromMs)} to {JobView.Time(finding.ToMs)}",
            $"  Remedy:    {finding.Remedy}",
            .. finding.UpdateTable.Length == 0 ? [] : (string[])
                [$"  Index:     aws dynamodb update-table --cli-input-json {ShellWord.Of(finding.UpdateTable)}"],
        ];
        return lines.Select(Terminal.Plain);
    }

    private IEnumerable<string> Gaps()
    {
        const string skipped = "Unused indexes and hot keys are not checked.";
        if (response.UnreachableNodes.Count > 0)
        {
            yield return $"{Subject("node", response.UnreachableNodes)} unreachable, so some requests are missing. "
                + $"{skipped} Run `dyna status`.";
        }

        if (response.UncountingNodes.Count > 0)
        {
            yield return $"{Subject("node", response.UncountingNodes)} not counting requests. {skipped} Remove "
                + "--patterns off.";
        }

        if (response.LateNodes.Count > 0)
        {
            yield return $"{Subject("node", response.LateNodes)} missing the requests from before a restart or a "
                + "partial reset. Run `dyna patterns --reset`, and then your application again.";
        }

        if (response.HasHiddenTables)
        {
            yield return "your policies hide some tables or indexes. Use credentials that may scan them, or name "
                + "another table with --table.";
        }

        if (response.DroppedRequests > 0)
        {
            yield return $"there were too many patterns, so {Count(response.DroppedRequests)} requests of rare ones "
                + "are missing. Look for attribute names that contain data.";
        }

        if (checkedKinds is not null && response.Patterns is [_, ..] all
            && all.All(static one => one.Shape.Kind == PatternKind.Rejected))
        {
            yield return "all requests were invalid or denied. Run `dyna patterns` to see their errors.";
        }
    }

    private IEnumerable<string> PatternLines()
    {
        static string Items(AccessPattern one, long count)
            => one.Shape.Kind is > 0 and <= PatternKind.Search ? Count(count) : "";
        (string Type, long Count)[] errors = [.. response.Patterns.SelectMany(static one => one.Errors)
            .GroupBy(static one => one.Key, static (type, same) => (type, same.Sum(static one => one.Value)))];
        int more = response.TotalPatterns - response.Patterns.Count;
        string[] notes =
        [
            errors.Length == 0 ? "" : "Errors: " + string.Join(", ", errors.OrderByDescending(static one => one.Count)
                .Select(static one => $"{Count(one.Count)} {one.Type}")) + ". --json shows them for each pattern.",
            more == 0 ? "" : $"Patterns not listed: {Count(more)}. See --limit, --sort and --table.",
        ];
        return new TextTable<AccessPattern>()
            .Number("Requests", static one => Count(one.Requests))
            .Number("Errors", static one => Count(one.Errors.Values.Sum()))
            .Number("p50 ms", static one => Milliseconds(one.MedianMicroseconds))
            .Number("p99 ms", static one => Milliseconds(one.P99Microseconds))
            .Number("Units", static one => Units(one.ReadUnits + one.WriteUnits))
            .Number("Read", static one => Items(one, one.ItemsRead))
            .Number("Returned", static one => Items(one, one.ItemsReturned))
            .Text("Table/index", static one => Target(one.Shape.Table, one.Shape.Index, one.IsTableDeleted))
            .Text("Pattern", static one => Describe(one.Shape))
            .Lines(response.Patterns).Concat(notes.Where(static note => note.Length > 0));
    }

    private IEnumerable<string> FindingLines()
    {
        if (Findings.Count == 0)
        {
            return checkedKinds is null
                ? ["No findings."]
                : [$"No findings of {string.Join(", ", checkedKinds.Select(NameOf))}."];
        }

        bool isCut = response.TotalFindings > response.Findings.Count;
        return
        [
            .. Findings.SelectMany(Lines),
            "",
            $"Findings: {Count(Findings.Count)}{(isCut ? ", only the costliest of each kind" : "")}. After a "
            + "change, run `dyna patterns --reset`, so that the old requests stop counting.",
        ];
    }
}
