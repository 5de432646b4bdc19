using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>The wording that dyna capacity, dyna usage and dyna hot-keys share.</summary>
internal static class CapacityText
{
    private static readonly JsonSerializerOptions s_indented = new() { WriteIndented = true };

    public static string Mode(ThroughputMode mode) => mode.ToString().ToLowerInvariant();

    /// <summary>TABLE or TABLE/INDEX. Neither name can contain a slash.</summary>
    public static string Name(string table, string index) => index.Length == 0 ? table : $"{table}/{index}";

    /// <summary>Capacity units, with a decimal place only while it matters. Only zero is shown as 0.</summary>
    public static string Units(double units) => units is > 0 and < 0.05
        ? "<0.1"
        : units.ToString(units < 100 ? "0.#" : "N0", CultureInfo.InvariantCulture);

    public static string Count(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    /// <summary>"Node 3 is" or "Nodes 2, 3 are".</summary>
    public static string Subject<T>(string noun, IReadOnlyCollection<T> ids)
        => ids.Count == 1 ? $"{noun} {ids.First()} is" : $"{noun}s {string.Join(", ", ids)} are";

    public static JsonArray Array(IEnumerable<JsonNode?> items) => new([.. items]);

    public static JsonArray Ids(IEnumerable<ulong> ids) => Array(ids.Select(static id => (JsonNode)id));

    public static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    public static string Indented(JsonNode json) => json.ToJsonString(s_indented);
}
