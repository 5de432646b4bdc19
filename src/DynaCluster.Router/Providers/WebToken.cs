using System.Buffers.Text;
using System.Text.Json;
using DynaCluster.Model;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Providers;

/// <summary>The contents of a web identity token, which mean nothing until it has been validated.</summary>
/// <param name="Claims">The top-level claims that are a string, a number, a boolean or a list of those.</param>
internal sealed record WebToken(string Text, string Issuer, string Subject, Dictionary<string, string[]> Claims)
{
    private const string TagsClaim = "https://aws.amazon.com/tags";
    private const string FlatTagPrefix = TagsClaim + "/principal_tags/";
    private const double SecondsMax = 1e11;

    private static readonly string[] s_times = ["exp", "nbf", "iat"];
    private static readonly JsonDocumentOptions s_json = new() { AllowDuplicateProperties = false, MaxDepth = 16 };

    /// <summary>Null if the token does not name its key.</summary>
    public string? KeyId { get; private init; }

    /// <summary>The claim azp; null if there is none.</summary>
    public string? AuthorizedParty { get; private init; }

    public KeyValuePair<string, string>[] Tags { get; private init; } = [];

    /// <summary>Also rejects what the validating library would accept (hazard I3).</summary>
    public static Outcome<WebToken> Parse(string text)
    {
        try
        {
            if (text.Split('.', 4) is not [var first, var second, { Length: > 0 }]
                || (Decode(first), Decode(second)) is not (
                { ValueKind: JsonValueKind.Object } header, { ValueKind: JsonValueKind.Object } payload))
            {
                throw new FormatException();
            }

            return header.TryGetProperty("crit", out _) ? Invalid("has the header crit, which is not supported")
                : TextOf(payload, "iss") is not { Length: > 0 and <= Limits.ClaimLengthMax } issuer
                    || TextOf(payload, "sub") is not { Length: > 0 and <= Limits.ClaimLengthMax } subject
                    ? Invalid($"must have the claims iss and sub, each of 1 to {Limits.ClaimLengthMax} characters")
                : s_times.Any(name => payload.TryGetProperty(name, out JsonElement time)
                    && time.GetDouble() is < 0 or > SecondsMax)
                    ? Invalid("has a time that is out of range")
                : TagsOf(payload) is not { } tags
                    ? Invalid("has transitive session tags, or one with several values, which are not supported")
                : new WebToken(text, issuer, subject, payload.EnumerateObject().ToDictionary(
                    static claim => claim.Name, static claim => ValuesOf(claim.Value), StringComparer.Ordinal))
                {
                    KeyId = TextOf(header, "kid"),
                    AuthorizedParty = TextOf(payload, "azp"),
                    Tags = tags,
                };
        }
        catch (Exception e) when (e is FormatException or JsonException or InvalidOperationException)
        {
            return Invalid("is not a signed JSON Web Token, or has a repeated or malformed claim");
        }
    }

    /// <summary>Without the text, so that no log gets it.</summary>
    public override string ToString() => Issuer;

    private static ApiError Invalid(string reason) => ApiErrors.WebTokenInvalid(
        $"The web identity token {reason}. Send an ID token of an OpenID Connect provider.");

    private static JsonElement Decode(string part) => JsonElement.Parse(Base64Url.DecodeFromChars(part), s_json);

    /// <exception cref="InvalidOperationException">The member has another type.</exception>
    private static string? TextOf(JsonElement owner, string name)
        => owner.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

    private static string[] ValuesOf(JsonElement claim) =>
    [
        .. from value in claim.ValueKind == JsonValueKind.Array ? claim.EnumerateArray().ToArray() : [claim]
           where value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.Null)
           select value.ValueKind == JsonValueKind.String ? value.GetString() : value.GetRawText(),
    ];

    /// <summary>AWS reads session tags from one nested claim, or from one claim for each tag.</summary>
    /// <returns>Null if they are not supported.</returns>
    private static KeyValuePair<string, string>[]? TagsOf(JsonElement payload)
    {
        static bool HasValues(JsonElement owner, string name)
            => owner.TryGetProperty(name, out JsonElement list) && ValuesOf(list).Length > 0;
        bool isNested = payload.TryGetProperty(TagsClaim, out JsonElement nested);
        List<(string Key, string[] Values)> tags =
        [
            .. from claim in payload.EnumerateObject()
               where claim.Name.StartsWith(FlatTagPrefix, StringComparison.Ordinal)
               select (claim.Name[FlatTagPrefix.Length..], ValuesOf(claim.Value)),
        ];
        if (isNested && nested.TryGetProperty("principal_tags", out JsonElement members))
        {
            tags.AddRange(members.EnumerateObject().Select(static tag => (tag.Name, ValuesOf(tag.Value))));
        }

        return HasValues(payload, TagsClaim + "/transitive_tag_keys")
            || (isNested && HasValues(nested, "transitive_tag_keys"))
            || tags.Exists(static tag => tag.Values.Length != 1)
            ? null
            : [.. tags.Select(static tag => KeyValuePair.Create(tag.Key, tag.Values[0]))];
    }
}
