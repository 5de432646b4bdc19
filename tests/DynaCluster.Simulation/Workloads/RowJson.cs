using System.Globalization;
using System.Text.Json.Nodes;

namespace DynaCluster.Simulation.Workloads;

/// <summary>The rows of a <see cref="RowTable"/> in DynamoDB's JSON.</summary>
internal static class RowJson
{
    private const int PaddingBytesMax = 300;

    public static JsonObject Number(long value) => new() { ["N"] = value.ToString(CultureInfo.InvariantCulture) };

    public static JsonObject Text(string value) => new() { ["S"] = value };

    public static JsonObject Key(RowKey key) => new() { ["pk"] = Text(key.Partition), ["sk"] = Number(key.Sort) };

    public static JsonObject Item(RowKey key, long value)
    {
        JsonObject item = Key(key);
        item["v"] = Number(value);
        item["n"] = Number(0);
        item["padding"] = Text(new string('p', (int)(value % PaddingBytesMax)));
        return item;
    }

    public static RowKey KeyOf(JsonNode item) => new((string)item["pk"]!["S"]!, NumberOf(item["sk"]));

    /// <returns>Null if there is no item.</returns>
    public static Row? RowOf(JsonNode? item) => item is null ? null : new(NumberOf(item["v"]), NumberOf(item["n"]));

    /// <summary>The elements of a JSON array; none if it is absent.</summary>
    public static IEnumerable<JsonNode> ElementsOf(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    private static long NumberOf(JsonNode? value)
        => value is null ? 0 : long.Parse((string)value["N"]!, CultureInfo.InvariantCulture);
}
