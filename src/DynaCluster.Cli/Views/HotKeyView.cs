using System.Text.Json.Nodes;
using DynaCluster.Protocol;
using static DynaCluster.Cli.Views.CapacityText;

namespace DynaCluster.Cli.Views;

/// <summary>The output of dyna hot-keys. JSON members may be added, but never changed or removed.</summary>
internal static class HotKeyView
{
    public static IEnumerable<string> Lines(HotKeysRequest request, HotKeysResponse response)
    {
        string requests = request.IsThrottled ? "throttled requests" : "requests";
        string period = request.Hours switch
        {
            0 => "the last 5 to 10 minutes",
            1 => "the last hour",
            _ => $"the last {request.Hours} hours",
        };
        string[] gaps = response.UnreachableNodes.Count == 0 ? [] :
        [
            $"Warning: {Subject("node", response.UnreachableNodes)} unreachable, so some samples are missing. Run "
            + "`dyna status`.",
        ];
        return response.Keys.Count == 0 ? [.. gaps, $"No {requests} were sampled in {period}."] :
        [
            .. gaps,
            $"About {Count(response.Total)} {requests} in {period}, estimated from samples. Small counts are "
            + "imprecise.",
            .. new TextTable<HotKey>()
                .Number("Requests", static key => Count(key.Requests))
                .Number("Share", key => FormattableString.Invariant($"{100 * ShareOf(key, response):F1} %"))
                .Number("Group", static key => Count(key.Group))
                .Text("Leader", static key => key.LeaderNode == 0 ? "unknown" : $"node {key.LeaderNode}")
                .Text("Table/index", static key => Name(key.Table, key.Index))
                .Text("Partition key", static key => KeyOf(key.PartitionKey, key.IsCut && key.SortKey.Count == 0))
                .Text("Sort key", static key => KeyOf(key.SortKey, key.IsCut && key.SortKey.Count > 0),
                    request.HasSortKey)
                .Lines(response.Keys),
        ];
    }

    public static JsonObject Json(HotKeysResponse response) => new()
    {
        ["totalRequests"] = response.Total,
        ["unreachableNodes"] = Ids(response.UnreachableNodes),
        ["keys"] = Array(response.Keys.Select(key => new JsonObject
        {
            ["table"] = key.Table,
            ["index"] = NullIfEmpty(key.Index),
            ["partitionKey"] = Array(key.PartitionKey.Select(static part => (JsonNode)part)),
            ["sortKey"] = Array(key.SortKey.Select(static part => (JsonNode)part)),
            ["isCut"] = key.IsCut,
            ["requests"] = key.Requests,
            ["overcount"] = key.Overcount,
            ["share"] = ShareOf(key, response),
            ["group"] = key.Group,
            ["leader"] = key.LeaderNode == 0 ? null : key.LeaderNode,
        })),
    };

    /// <summary>An estimate that includes other keys' requests can exceed the total.</summary>
    private static double ShareOf(HotKey key, HotKeysResponse response)
        => Math.Min(1, (double)key.Requests / Math.Max(1, response.Total));

    private static string KeyOf(IEnumerable<string> parts, bool isCut)
        => string.Join(", ", parts) + (isCut ? "…" : "");
}
