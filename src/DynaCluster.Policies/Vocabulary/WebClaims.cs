using DynaCluster.Model;

namespace DynaCluster.Policies.Vocabulary;

/// <summary>The condition keys ISSUER:CLAIM of web identities. An issuer is a URL without its scheme. Both parts may
/// contain colons and slashes, so a key is compared as a whole.</summary>
public static class WebClaims
{
    public const string GitHub = "token.actions.githubusercontent.com";

    /// <summary>Whether a text begins like an issuer, and not like the name of an AWS service.</summary>
    public static bool StartsWithIssuer(string text) => text.Split(':', 3) switch
    {
        ["localhost", ..] => true,
        [var host, ..] when host.AsSpan().ContainsAny('.', '/', '[') => true,
        [not "", [>= '0' and <= '9', ..], ..] => true,
        _ => false,
    };

    /// <summary>Every issuer that the key could belong to.</summary>
    public static IEnumerable<string> IssuersOf(string key)
        => Enumerable.Range(1, Math.Clamp(key.Length - 2, 0, Limits.ClaimLengthMax)).Where(at => key[at] == ':')
            .Select(at => key[..at]);

    /// <summary>Whether a role session keeps the claim, so that other policies than trust policies can use it.
    /// </summary>
    internal static bool IsOfSession(string key)
        => key.EndsWith(":sub", StringComparison.Ordinal) || key.EndsWith(":aud", StringComparison.Ordinal);

    /// <summary>AWS has other names for the subject and the audience of two providers.</summary>
    internal static string Normalize(string key) => key.Split(':') switch
    {
        ["www.amazon.com", "user_id"] => "www.amazon.com:sub",
        ["graph.facebook.com", "id"] => "graph.facebook.com:sub",
        [("www.amazon.com" or "graph.facebook.com") and var issuer, "app_id"] => issuer + ":aud",
        _ => key,
    };
}
