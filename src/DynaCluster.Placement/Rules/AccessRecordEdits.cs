using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Applies the two halves of an update to a user, group, role, policy, network or provider.</summary>
internal static class AccessRecordEdits
{
    /// <summary>Sets the values that are given, and adds to the lists. Ids, paths, versions and counters cannot be
    /// set.</summary>
    public static void Add(AccessRecord record, AccessRecord given)
    {
        record.Document = given.Document.Length > 0 ? given.Document : record.Document;
        record.Boundary = given.Boundary.Length > 0 ? given.Boundary : record.Boundary;
        record.MaxSessionSeconds = given.MaxSessionSeconds != 0 ? given.MaxSessionSeconds : record.MaxSessionSeconds;
        record.Description = given.Description.Length > 0 ? given.Description : record.Description;
        record.Authority = given.Authority.Length > 0 ? given.Authority : record.Authority;
        record.SigningKeys = given.SigningKeys.Length > 0 ? given.SigningKeys : record.SigningKeys;
        record.ConsoleClient = given.ConsoleClient.Length > 0 ? given.ConsoleClient : record.ConsoleClient;
        record.Audiences.Add([.. given.Audiences.Except(record.Audiences)]);
        record.Thumbprints.Add([.. given.Thumbprints.Except(record.Thumbprints)]);
        record.ConsoleRoles.Add([.. given.ConsoleRoles.Except(record.ConsoleRoles)]);
        record.Policies.Add([.. given.Policies.Except(record.Policies)]);
        record.Groups.Add([.. given.Groups.Except(record.Groups)]);
        record.Ranges.Add([.. given.Ranges.Select(NormalRange).Except(record.Ranges)]);
        record.InlinePolicies.MergeFrom(given.InlinePolicies);
        record.Tags.MergeFrom(given.Tags);
    }

    /// <param name="isStrict">As in IAM, the boundary must exist, but tags and audiences need not, and the case of a
    /// tag's key does not matter.</param>
    /// <returns>An error if the record does not have something, since its name is probably misspelled.</returns>
    public static ApiError? Remove(AccessRecord record, AccessRecord removed, bool isStrict)
    {
        string Stored(string key)
            => record.Tags.Keys.FirstOrDefault(one => one.Equals(key, StringComparison.OrdinalIgnoreCase), key);
        string? missing = (isStrict && removed.Boundary.Length > 0 && record.Boundary.Length == 0 ? "boundary" : null)
            ?? RemoveAll("policy", removed.Policies, record.Policies.Remove)
            ?? RemoveAll("inline policy", removed.InlinePolicies.Keys, record.InlinePolicies.Remove)
            ?? RemoveAll("group", removed.Groups, record.Groups.Remove)
            ?? RemoveAll("tag", removed.Tags.Keys, key => record.Tags.Remove(isStrict ? Stored(key) : key) || isStrict)
            ?? RemoveAll("range", removed.Ranges.Select(NormalRange), record.Ranges.Remove)
            ?? RemoveAll("audience", removed.Audiences, audience => record.Audiences.Remove(audience) || isStrict)
            ?? RemoveAll("console role", removed.ConsoleRoles, record.ConsoleRoles.Remove);
        record.Boundary = removed.Boundary.Length > 0 ? "" : record.Boundary;
        record.Description = removed.Description.Length > 0 ? "" : record.Description;
        record.Authority = removed.Authority.Length > 0 ? "" : record.Authority;
        record.SigningKeys = removed.SigningKeys.Length > 0 ? "" : record.SigningKeys;
        if (removed.Thumbprints.Count > 0)
        {
            record.Thumbprints.Clear();
        }

        if (removed.ConsoleClient.Length > 0)
        {
            record.ConsoleClient = "";
            record.ConsoleRoles.Clear();
        }

        return missing is null
            ? null
            : ApiErrors.Validation($"The {AccessRecords.WordOf(record.Kind)} {record.Name} has no {missing}.") with
            {
                Code = ErrorCode.NoSuchEntity,
            };
    }

    private static string? RemoveAll(string word, IEnumerable<string> names, Func<string, bool> remove)
        => names.Distinct().FirstOrDefault(name => !remove(name)) is { } missing ? $"{word} {missing}" : null;

    private static string NormalRange(string text) => AddressRange.Parse(text)?.ToString() ?? text;
}
