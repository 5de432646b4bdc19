using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Applies the two halves of an update to a user, group, role, policy or network.</summary>
internal static class AccessRecordEdits
{
    /// <summary>Sets the values that are given, and adds to the lists. Ids and counters cannot be set.</summary>
    public static void Add(AccessRecord record, AccessRecord given)
    {
        record.Document = given.Document.Length > 0 ? given.Document : record.Document;
        record.Boundary = given.Boundary.Length > 0 ? given.Boundary : record.Boundary;
        record.MaxSessionSeconds = given.MaxSessionSeconds != 0 ? given.MaxSessionSeconds : record.MaxSessionSeconds;
        record.Policies.Add([.. given.Policies.Except(record.Policies)]);
        record.Groups.Add([.. given.Groups.Except(record.Groups)]);
        record.Ranges.Add([.. given.Ranges.Select(NormalRange).Except(record.Ranges)]);
        record.InlinePolicies.MergeFrom(given.InlinePolicies);
        record.Tags.MergeFrom(given.Tags);
    }

    /// <returns>An error if the record does not have something, since its name is probably misspelled.</returns>
    public static ApiError? Remove(AccessRecord record, AccessRecord removed)
    {
        if (removed.Boundary.Length > 0)
        {
            record.Boundary = "";
        }

        string? missing = RemoveAll("policy", removed.Policies, record.Policies.Remove)
            ?? RemoveAll("inline policy", removed.InlinePolicies.Keys, record.InlinePolicies.Remove)
            ?? RemoveAll("group", removed.Groups, record.Groups.Remove)
            ?? RemoveAll("tag", removed.Tags.Keys, record.Tags.Remove)
            ?? RemoveAll("range", removed.Ranges.Select(NormalRange), record.Ranges.Remove);
        return missing is null
            ? null
            : ApiErrors.Validation($"The {AccessRecords.WordOf(record.Kind)} {record.Name} has no {missing}.");
    }

    private static string? RemoveAll(string word, IEnumerable<string> names, Func<string, bool> remove)
        => names.Distinct().FirstOrDefault(name => !remove(name)) is { } missing ? $"{word} {missing}" : null;

    private static string NormalRange(string text) => AddressRange.Parse(text)?.ToString() ?? text;
}
