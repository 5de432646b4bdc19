using System.Text.Json.Nodes;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf.Collections;

namespace DynaCluster.Capacity.Patterns;

/// <summary>The Query that can replace a filtered Scan: of the table, of a GSI that exists, or of a new one.</summary>
internal sealed record ScanRemedy(string Text)
{
    private const int NameLengthMax = 100;

    /// <summary>The request that creates a new GSI, in JSON; otherwise empty.</summary>
    public string UpdateTable { get; private init; } = "";

    /// <summary>The existing GSI that the Query should read; otherwise empty.</summary>
    public string Index { get; private init; } = "";

    /// <param name="table">Null if it has been deleted.</param>
    /// <returns>Null if the filter requires no attribute to equal a value.</returns>
    public static ScanRemedy? Of(AccessPattern scan, TableDefinition? table)
    {
        // An attribute that is a key somewhere has one type. That of another is unspecified until an item has matched.
        KeyAttribute[] defined = table is null ? [] : [.. KeysOf(table)
            .Concat(table.LocalIndexes.Select(static index => index.SortKey))
            .Concat(table.GlobalIndexes.SelectMany(static index => index.PartitionKey.Concat(index.SortKey)))];
        KeyAttribute Typed(KeyAttribute key) => Array.Find(defined, one => one.Name == key.Name) ?? key;
        KeyAttribute[] equal = [.. scan.Details.EqualAttributes.Select(Typed)];
        KeyAttribute[] range = [.. scan.Details.RangeAttributes.Select(Typed)];
        if (equal.Length == 0)
        {
            return null;
        }

        if (table is not null && equal.Contains(table.PartitionKey))
        {
            return new($"Query the table instead, with {table.PartitionKey.Name} in the key condition."
                + Differences(scan, index: null));
        }

        // An index lacks the items that do not have its sort key, so every match must be known to have that.
        if (table?.Gsis.OrderBy(index => index.Name != scan.Shape.Index).FirstOrDefault(index
            => index.Status != IndexStatus.Deleting && index.PartitionKey.All(equal.Contains)
            && (index.Name == scan.Shape.Index
                || (index.SortKey.All(equal.Concat(range).Concat(KeysOf(table)).Contains)
                    && Projects(table, index, scan.Details.UsedAttributes)))) is { } existing)
        {
            return new($"Query the index {existing.Name} instead, with {NamesOf(existing.PartitionKey)} in the key "
                + "condition." + Differences(scan, existing.Name))
            {
                Index = existing.Name,
            };
        }

        return OfNewIndex(
            scan, table, [.. range.Concat(equal).Prepend(equal[0]).DistinctBy(static key => key.Name).Take(2)]);
    }

    private static ScanRemedy OfNewIndex(AccessPattern scan, TableDefinition? table, KeyAttribute[] keys)
    {
        string obstacle = table?.Gsis.Count() >= Limits.GlobalIndexesMax
            ? $" The table has {Limits.GlobalIndexesMax} GSIs, so delete one first."
            : Array.Exists(keys, static key => key.Type == KeyType.Unspecified)
            ? " No item has matched yet, so the types of its keys are unknown."
            : "";
        return new((table is null ? "Unless the table or an index has that partition key, create" : "Create")
            + $" a GSI on {NamesOf(keys)}, and Query it instead. If such an attribute is empty, NULL or of another "
            + "type, the table then rejects the write, and the index lacks the existing item."
            + Differences(scan, index: "") + Consequences(table) + obstacle)
        {
            UpdateTable = obstacle.Length > 0 ? "" : Request(scan, table, keys).ToJsonString(),
        };
    }

    private static string Consequences(TableDefinition? table)
        => (table is { BillingMode: BillingMode.Provisioned }
                ? " The index gets the table's current units and no auto scaling. If the table scales, turn on auto "
                    + "scaling for the index too, or it can throttle the table's writes."
                : "")
            + (table?.IsGlobal() == true ? " The index is created in all regions of this global table." : "");

    private static string NamesOf(IEnumerable<KeyAttribute> keys)
        => string.Join(" and ", keys.Select(static key => key.Name));

    private static IEnumerable<KeyAttribute> KeysOf(TableDefinition table)
        => table.SortKey is { } sort ? [table.PartitionKey, sort] : [table.PartitionKey];

    /// <summary>How the results of the Query can differ from those of the Scan.</summary>
    /// <param name="index">The GSI of the Query, empty for a new one; null for the table.</param>
    private static string Differences(AccessPattern scan, string? index)
        => (scan.Shape.IsConsistent && index is not null ? " Reads of a GSI are eventually consistent." : "")
            + (scan.Shape.Index.Length > 0 && scan.Shape.Index != index
                ? $" The Scan sees only the items that have the keys of {scan.Shape.Index}, so filter for those too."
                : "");

    /// <param name="used">Empty for whole items.</param>
    private static bool Projects(TableDefinition table, GlobalIndexDefinition index, RepeatedField<string> used)
        => index.Projection == ProjectionType.All || (used.Count > 0 && !used.Except(index.NonKeyAttributes)
            .Except(KeysOf(table).Concat(index.PartitionKey).Concat(index.SortKey).Select(static key => key.Name))
            .Any());

    private static JsonObject Request(AccessPattern scan, TableDefinition? table, KeyAttribute[] keys)
    {
        static JsonArray Array(IEnumerable<JsonNode> nodes) => new([.. nodes]);
        string[] others = [.. scan.Details.UsedAttributes
            .Except(keys.Concat(table is null ? [] : KeysOf(table)).Select(static key => key.Name))];
        int projected = table is null ? 0 : table.GlobalIndexes.Sum(static one => one.NonKeyAttributes.Count)
            + table.LocalIndexes.Sum(static one => one.NonKeyAttributes.Count);
        bool needsAll =
            scan.Details.UsedAttributes.Count == 0 || projected + others.Length > Limits.ProjectedAttributesMax;
        JsonObject index = new()
        {
            ["IndexName"] = NameOf(table, keys),
            ["KeySchema"] = Array(keys.Select(static (key, at)
                => new JsonObject { ["AttributeName"] = key.Name, ["KeyType"] = at == 0 ? "HASH" : "RANGE" })),
            ["Projection"] = needsAll ? new JsonObject { ["ProjectionType"] = "ALL" }
                : others.Length == 0 ? new JsonObject { ["ProjectionType"] = "KEYS_ONLY" }
                : new JsonObject
                {
                    ["ProjectionType"] = "INCLUDE",
                    ["NonKeyAttributes"] = Array(others.Select(static name => (JsonNode)name)),
                },
        };
        if (table is { BillingMode: BillingMode.Provisioned })
        {
            index["ProvisionedThroughput"] = new JsonObject
            {
                ["ReadCapacityUnits"] = table.ReadCapacityUnits,
                ["WriteCapacityUnits"] = table.WriteCapacityUnits,
            };
        }

        return new JsonObject
        {
            ["TableName"] = scan.Shape.Table,
            ["AttributeDefinitions"] = Array(keys.Select(static key => new JsonObject
            {
                ["AttributeName"] = key.Name,
                ["AttributeType"] = key.Type == KeyType.String ? "S" : key.Type == KeyType.Number ? "N" : "B",
            })),
            ["GlobalSecondaryIndexUpdates"] = Array([new JsonObject { ["Create"] = index }]),
        };
    }

    /// <summary>A valid name that no index of the table has.</summary>
    private static string NameOf(TableDefinition? table, KeyAttribute[] keys)
    {
        string name = string.Concat(("by-" + string.Join('-', keys.Select(static key => key.Name))).Take(NameLengthMax)
            .Select(static one => char.IsAsciiLetterOrDigit(one) || one is '-' or '.' ? one : '_'));
        HashSet<string> taken = table is null ? [] : [.. table.GlobalIndexes.Select(static index => index.Name)
            .Concat(table.LocalIndexes.Select(static index => index.Name))];
        return Enumerable.Range(1, taken.Count + 1)
            .Select(number => number == 1 ? name : FormattableString.Invariant($"{name}-{number}"))
            .First(one => !taken.Contains(one));
    }
}
