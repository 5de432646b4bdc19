using System.Text.Json.Nodes;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>Makes variants of a valid request, each with an odd value in one member.</summary>
internal static class OddRequests
{
    private const string Marker = "\"odd value\"";

    /// <summary>As JSON text, in which ` stands for a quotation mark.</summary>
    private static readonly string[] s_values =
    [
        "null", "true", "0", "-1", "0.5", "2147483647", "2147483648", "7258118400", "253402300800",
        "9223372036854775807", "-9223372036854775809", "1e308", "1e999", "[]", "[null]", "[1]", "[[``]]", "{}",
        "{``:``}", "{`a`:null}", "{`a`:1}", "``", "` `", "`NaN`", "`-Infinity`", @"`\u0000`", @"`\ud800`", "`ä€`",
        $"`{new string('a', 70_000)}`", "`table/`", "`table/a/index/`", "`:::`", "`Europe`", "`posix/Europe`",
        "`leapseconds`", "`Factory`", "`Pacific/Kiritimati`", "`europe/berlin`", "`cron()`", "`cron(0 0 30 2 ? *)`",
        "`cron(H H ? * H *)`", "`cron(*/0 * * * ? *)`", "`cron(0 0 L-31W * ? 2199)`", "`cron(0 0 ? * 7#9 */0)`",
        "`at(2199-12-31T23:59:59)`", "`at(1970-01-01T00:00:00)`", "`at(2099-03-29T02:30:00)`",
    ];

    public static IEnumerable<string> Of(JsonObject request)
        => Marked(request, request).ToArray()
            .SelectMany(static text => s_values.Select(value => text.Replace(Marker, value.Replace('`', '"'))))
            .Concat(["", "{", "[]", "null", "{}"]);

    private static IEnumerable<string> Marked(JsonObject request, JsonObject part)
    {
        foreach ((string name, JsonNode? value) in part.ToArray())
        {
            part[name] = JsonNode.Parse(Marker);
            yield return request.ToJsonString();
            part[name] = value;
            JsonNode? inner = value is JsonArray list ? list.FirstOrDefault() : value;
            foreach (string text in inner is JsonObject members ? Marked(request, members) : [])
            {
                yield return text;
            }
        }
    }
}
