using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>The tags that make a table's limits stricter than the cluster's. DynamoDB ignores them.</summary>
public static class CapacityTags
{
    /// <summary>Sets the table's mode: on or strict.</summary>
    public const string Throughput = "dynacluster:throughput";

    /// <summary>Throttles every Nth request to the table.</summary>
    public const string RefuseEvery = "dynacluster:refuse-every";

    public static bool Includes(string key) => key is Throughput or RefuseEvery;

    public static ThroughputMode? ParseMode(string? text) => text switch
    {
        "off" => ThroughputMode.Off,
        "on" => ThroughputMode.On,
        "strict" => ThroughputMode.Strict,
        _ => null,
    };

    public static ApiError? Check(string key, string value) => key switch
    {
        Throughput when ParseMode(value) is null => ApiErrors.SettingTagInvalid(key, value, "off, on or strict"),
        RefuseEvery when ParseInterval(value) == 0
            => ApiErrors.SettingTagInvalid(key, value, "a whole number of at least 1"),
        _ => null,
    };

    /// <summary>The cluster's mode, or the stricter one of the table's tag.</summary>
    public static ThroughputMode ModeOf(TableDefinition table, ClusterDefinition cluster)
        => ParseMode(ValueOf(table, Throughput)) is { } own && own > cluster.Throughput ? own : cluster.Throughput;

    /// <returns>0 if the table has no such tag.</returns>
    public static int IntervalOf(TableDefinition table) => ParseInterval(ValueOf(table, RefuseEvery));

    private static int ParseInterval(string? text)
        => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int interval) ? interval : 0;

    private static string? ValueOf(TableDefinition table, string key)
        => table.Tags.FirstOrDefault(tag => tag.Key == key)?.Value;
}
