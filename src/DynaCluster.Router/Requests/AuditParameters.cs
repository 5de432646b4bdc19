using System.Text.Json.Nodes;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>Selects the parts of a request that its audit line shows. They must include neither secrets nor
/// items.</summary>
public sealed class AuditParameters
{
    private const int BytesMax = 32 * 1024;
    private const int ShortTextMax = 256;
    private const int ShortListMax = 100;

    private readonly Func<IMessage, IMessage?> _select;

    private AuditParameters(Func<IMessage, IMessage?> select) => _select = select;

    /// <summary>Only the ARNs that were authorized, and the name of their table.</summary>
    public static AuditParameters Resources { get; } = new(static _ => null);

    public static AuditParameters WholeRequest { get; } = new(static request => request);

    public static AuditParameters Part<TRequest>(Func<TRequest, IMessage?> select)
        where TRequest : IMessage
        => new(request => select((TRequest)request));

    /// <summary>A large request is shortened, so that its line still has the names.</summary>
    public JsonObject? Of(IMessage request)
    {
        if (_select(request) is not { } shown)
        {
            return null;
        }

        JsonNode? json = JsonNode.Parse(JsonFormatter.Default.Format(shown));
        int budget = BytesMax;
        return (shown.CalculateSize() > BytesMax ? Shorten(json, ref budget) : json)?.AsObject();
    }

    private static JsonNode Shorten(JsonNode? node, ref int budget)
    {
        static string Cut(string text) => text.Length > ShortTextMax ? text[..ShortTextMax] + "..." : text;
        budget -= sizeof(long);
        if (node is JsonObject members)
        {
            JsonObject kept = [];
            for (int at = 0; at < Math.Min(members.Count, ShortListMax) && budget > 0; at++)
            {
                string name = Cut(members.GetAt(at).Key);
                budget -= name.Length;
                kept[name] = Shorten(members[at], ref budget);
            }

            return kept;
        }

        if (node is JsonArray list)
        {
            JsonArray kept = [];
            while (kept.Count < list.Count && budget > 0)
            {
                kept.Add(Shorten(list[kept.Count], ref budget));
            }

            return kept;
        }

        string value = Cut($"{node}");
        budget -= value.Length;
        return value;
    }
}
