using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace DynaCluster.Placement.Rules;

/// <summary>Selects the keys of a JWK set (RFC 7517) that can verify web identity tokens.</summary>
public static class PublicKeys
{
    /// <summary>A token that names no key is tried with each.</summary>
    private const int CountMax = 100;
    private const int ModulusBytesMin = 2048 / 8;
    private const int ModulusBytesMax = (8192 / 8) + 1;

    private static readonly string[] s_members = ["kty", "kid", "n", "e", "crv", "x", "y"];

    /// <returns>At least one key, each as a JSON object with only its id and its public numbers.</returns>
    /// <exception cref="FormatException">The text is no such set. The message does not quote it.</exception>
    public static string[] Parse(string text)
    {
        try
        {
            JsonArray keys = (JsonNode.Parse(text) as JsonObject)?["keys"] as JsonArray ?? [];
            JsonObject[] all = [.. keys.OfType<JsonObject>()];
            string[] usable = [.. all.Where(IsUsable).Select(PublicPartOf)];
            return Array.Exists(all, static key => key.ContainsKey("d"))
                    ? throw new FormatException("The JWK set contains a private key")
                : usable.Length is 0 or > CountMax
                    ? throw new FormatException(
                        $"The JWK set must have 1 to {CountMax} signing keys, either RSA with at least 2048 bits or EC")
                : usable;
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            throw new FormatException("The JWK set is not valid JSON");
        }
    }

    private static bool IsUsable(JsonObject key) => TextOf(key, "use") is "" or "sig" && TextOf(key, "kty") switch
    {
        "RSA" => Base64Url.IsValid(TextOf(key, "n"), out int bytes)
            && bytes is >= ModulusBytesMin and <= ModulusBytesMax && TextOf(key, "e").Length is > 0 and <= 8,
        "EC" => TextOf(key, "crv") is "P-256" or "P-384" or "P-521" && TextOf(key, "x").Length > 0
            && TextOf(key, "y").Length > 0,
        _ => false,
    };

    private static string PublicPartOf(JsonObject key) => new JsonObject(
        s_members.Where(key.ContainsKey).Select(name => KeyValuePair.Create(name, (JsonNode?)TextOf(key, name))))
        .ToJsonString();

    private static string TextOf(JsonObject key, string name)
        => key[name] is JsonValue value && value.TryGetValue(out string? text) ? text : "";
}
