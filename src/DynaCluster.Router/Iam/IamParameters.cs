using System.Globalization;
using System.Text.Json.Nodes;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Rules;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Router.Iam;

/// <summary>Reads the form of an IAM request. An invalid parameter causes an <see cref="ApiException"/>.</summary>
internal sealed class IamParameters(IQueryCollection fields)
{
    private const string Member = ".member.";
    private const int ShownLengthMax = 64;
    private const int ListLengthMax = 100;

    public static ApiException Invalid(string message) => new(ApiErrors.StsInvalid(message));

    /// <summary>Rejects all other parameters than these and those of the protocol.</summary>
    /// <param name="known">A list has the suffix [].</param>
    /// <returns>The parameters for the audit log. No action has a secret one.</returns>
    public JsonObject Accept(string[] known)
    {
        JsonObject shown = [];
        foreach ((string name, StringValues values) in fields)
        {
            bool isCommon = name is "Action" or "Version" || name.StartsWith("X-Amz-", StringComparison.Ordinal);
            if (values.Count > 1 || !(isCommon || IsKnown(name, values.ToString(), known)))
            {
                throw Invalid(
                    $"The parameter {name[..Math.Min(name.Length, ShownLengthMax)]} is repeated or not supported. "
                    + "Remove it from the request.");
            }

            if (!isCommon)
            {
                shown[char.ToLowerInvariant(name[0]) + name[1..]] = values.ToString();
            }
        }

        return shown;
    }

    public string? Optional(string name) => fields[name];

    public string Required(string name)
        => Optional(name) is { Length: > 0 } value ? value : throw Invalid($"The parameter {name} is required.");

    public string Name(string name) => Required(name) is var value
        && AccessRecordChecks.IsName(value, Limits.AccessNameLengthMax)
        ? value
        : throw Invalid(
            $"{name} must have 1 to {Limits.AccessNameLengthMax} characters, each a letter, a digit or one of +=,.@_-");

    public string Path() => (Optional("Path") ?? "/") is var path && AccessRecordChecks.IsPath(path)
        ? path
        : throw Invalid(
            $"Path must begin and end with a slash, and have at most {Limits.AccessPathLengthMax} ASCII characters "
            + "without spaces.");

    /// <returns>Null if it is absent.</returns>
    public string? Choice(string name, params string[] values) => Optional(name) is not { } value ? null
        : values.Contains(value) ? value
        : throw Invalid($"{name} must be one of {string.Join(", ", values)}.");

    public bool Flag(string name) => Choice(name, "true", "false") == "true";

    /// <returns>Null if it is absent.</returns>
    public int? Number(string name, int lowest, int highest) => Optional(name) is not { } text ? null
        : NumberOf(text) is { } number && number >= lowest && number <= highest ? number
        : throw Invalid($"{name} must be a number from {lowest} to {highest}.");

    public uint Version() => Required("VersionId") is ['v', .. var digits] && NumberOf(digits) is > 0 and var number
        ? (uint)number
        : throw Invalid("VersionId must have the form v1.");

    public string[] List(string name) => [.. Members(name, "").Select(member => fields[member].ToString())];

    public Dictionary<string, string> Tags()
    {
        KeyValuePair<string, string>[] tags =
        [
            .. Members("Tags", ".Key").Union(Members("Tags", ".Value"))
                .Select(member => KeyValuePair.Create($"{fields[member + ".Key"]}", $"{fields[member + ".Value"]}")),
        ];
        return AccessRecordChecks.CheckTags(tags) is { } reason ? throw Invalid(reason) : tags.ToDictionary();
    }

    private static int? NumberOf(string text)
        => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    /// <summary>An empty list is sent as its name without a value.</summary>
    private static bool IsKnown(string name, string value, string[] known) => name.Split('.') switch
    {
        [var plain] when !plain.EndsWith(']')
            => known.Contains(plain) || (value.Length == 0 && known.Contains(plain + "[]")),
        [var list, "member", [not '0', ..] index, .. var rest] => known.Contains(list + "[]")
            && NumberOf(index) <= ListLengthMax && (list == "Tags" ? rest is ["Key" or "Value"] : rest is []),
        _ => false,
    };

    /// <returns>The names of the members that have the suffix, without it.</returns>
    private IEnumerable<string> Members(string list, string suffix)
        => Enumerable.Range(1, ListLengthMax).Select(index => FormattableString.Invariant($"{list}{Member}{index}"))
            .Where(member => fields.ContainsKey(member + suffix));
}
