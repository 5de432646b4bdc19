using System.IO.Enumeration;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Services;

/// <summary>
/// Rewrites the ARNs and policies of a lost cluster for another region or account, so that they mean the same here. A
/// name or pattern that matched only the lost cluster becomes this one's name. One that would match only this cluster
/// had no effect there, and becomes the lost cluster's name.
/// </summary>
internal sealed class ClusterMove(ClusterDefinition from, ClusterDefinition to)
{
    private static readonly JsonSerializerOptions s_json =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public AccessRecord Of(AccessRecord record)
    {
        AccessRecord moved = new(record) { Document = Policy(record.Document) };
        moved.PrincipalIds.Clear();
        moved.PrincipalIds.Add(record.PrincipalIds.ToDictionary(one => Arn(one.Key), static one => one.Value));
        foreach ((string name, string document) in record.InlinePolicies)
        {
            moved.InlinePolicies[name] = Policy(document);
        }

        foreach (PolicyVersion version in moved.Versions)
        {
            version.Document = Policy(version.Document);
        }

        return moved;
    }

    /// <summary>The resource is left alone, because a table's name may contain a region or an account.</summary>
    public string Arn(string arn)
    {
        string[] fields = arn.Split(':', 6);
        if (fields.Length == 6)
        {
            (fields[3], fields[4]) = (Region(fields[3]), Account(fields[4]));
            return string.Join(':', fields);
        }

        // Wildcards stand for several fields here, so a field's position says nothing.
        return string.Join(':', fields.Select(field => Account(Region(field)) is var moved && moved != field
            ? (field.StartsWith('*') ? "*" : "") + moved + (field.EndsWith('*') ? "*" : "")
            : field));
    }

    private static string Move(string pattern, string old, string own)
        => (Matches(pattern, old), Matches(pattern, own)) switch
        {
            (true, false) => own,
            (false, true) => old,
            _ => pattern,
        };

    private static bool Matches(string pattern, string name)
        => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private string Region(string pattern) => Move(pattern, from.Region, to.Region);

    private string Account(string pattern) => Move(pattern, from.Account, to.Account);

    private string Policy(string document)
    {
        JsonNode? policy = document.Length == 0 || (from.Region, from.Account) == (to.Region, to.Account)
            ? null
            : JsonNode.Parse(document);
        return Walk(policy, "", ignoresCase: false) is { } moved && !JsonNode.DeepEquals(policy, moved)
            ? moved.ToJsonString(s_json)
            : document;
    }

    private JsonNode? Walk(JsonNode? node, string key, bool ignoresCase) => node switch
    {
        JsonObject members => new JsonObject(members.Select(one => KeyValuePair.Create(
            one.Key, Walk(one.Value, one.Key, key.Contains("IgnoreCase", StringComparison.Ordinal))))),
        JsonArray values => new JsonArray([.. values.Select(value => Walk(value, key, ignoresCase))]),
        JsonValue value when (ignoresCase ? $"{value}".ToLowerInvariant() : $"{value}") is var text
            && Value(key, text) is var moved && moved != text => JsonValue.Create(moved),
        _ => node?.DeepClone(),
    };

    /// <summary>Other values, such as leading keys and tags, are the user's data.</summary>
    private string Value(string key, string value) => key.ToLowerInvariant() switch
    {
        "resource" or "notresource" or "aws" or "federated" or "aws:principalarn" => Arn(value),
        "aws:principalaccount" or "aws:resourceaccount" => Account(value),
        "aws:requestedregion" => Region(value),
        _ => value,
    };
}
