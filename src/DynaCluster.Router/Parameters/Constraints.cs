using System.Buffers;
using System.Globalization;
using DynaCluster.Model.Errors;

namespace DynaCluster.Router.Parameters;

/// <summary>
/// Collects violations of the service model's constraints and combines them into one DynamoDB error ("2 validation
/// errors detected: Value '…' at 'limit' failed to satisfy constraint: …; Value …"). Member names are camelCase paths
/// as shown in the error, e.g. <c>keySchema.1.member.attributeName</c>. Does not allocate unless there is a violation.
/// A default instance is ready for use.
/// </summary>
public struct Constraints
{
    /// <summary>The service names no more than this many.</summary>
    private const int ViolationsMax = 10;

    private static readonly SearchValues<char> s_nameCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-");

    private List<Violation>? _violations;

    /// <summary>The Streams API never repeats a value in its errors.</summary>
    public bool HidesValues { get; init; }

    /// <summary>Null: no constraint is broken.</summary>
    public readonly ApiError? Error => ErrorIn([]);

    /// <param name="order">Members in the order in which an operation lists them; others come first.</param>
    public readonly ApiError? ErrorIn(string[] order)
    {
        if (_violations is null)
        {
            return null;
        }

        Violation[] shown = [.. _violations.OrderBy(one => Array.IndexOf(order, one.Member)).Take(ViolationsMax)];
        ApiError error = ApiErrors.Constraints([.. shown.Select(static one => one.Text)]);
        if (Array.Find(shown, static one => one.IsAlone) is { } alone)
        {
            return error with { Current = alone.Current, IsWhole = false };
        }

        return Array.Exists(shown, static one => one.Current is not null)
            ? error with { Current = ApiErrors.Constraints([.. shown.Select(one => one.Current ?? one.Text)]).Message }
            : error;
    }

    /// <summary>Adds one violation; <paramref name="value"/> null shows as null, without quotes.</summary>
    /// <param name="current">The whole violation as the service's current validation words it; null: in the same
    /// words.</param>
    /// <param name="isAlone">That validation tells of nothing else then.</param>
    public void Violated(string? value, string member, string constraint, string? current = null, bool isAlone = false)
        => Add(new Violation(
            member, Text(value is null ? " null" : HidesValues ? "" : $" '{value}'", member, constraint), current,
            isAlone));

    /// <summary>The same for a member whose value the service leaves out of the text.</summary>
    public void ViolatedUnshown(string member, string constraint)
        => Add(new Violation(member, Text("", member, constraint), null, false));

    public void Required(bool present, string member)
    {
        if (!present)
        {
            Violated(null, member, "Member must not be null");
        }
    }

    /// <summary>Length of a string or count of a list; <paramref name="shown"/> is the value as the error shows
    /// it.</summary>
    public void Length(int length, int min, int max, string shown, string member)
    {
        if (length < min)
        {
            Violated(shown, member, $"Member must have length greater than or equal to {min}");
        }
        else if (length > max)
        {
            Violated(shown, member, $"Member must have length less than or equal to {max}");
        }
    }

    /// <summary>Bounds of a number; null is absent and passes.</summary>
    /// <param name="named">How the current validation names the member, whose value it does not show; null: as the
    /// earlier one.</param>
    public void Range(long? value, long min, long max, string member, string? named = null)
    {
        if (value is not { } given || (given >= min && given <= max))
        {
            return;
        }

        string constraint = given < min
            ? $"Member must have value greater than or equal to {min}"
            : $"Member must have value less than or equal to {max}";
        Violated(
            given.ToString(CultureInfo.InvariantCulture), member, constraint,
            named is null ? null : Text("", named, constraint));
    }

    /// <summary>One of a set of words; null is absent and passes.</summary>
    /// <param name="allowed">In the order in which the service shows them.</param>
    public void OneOf(string? value, string member, params ReadOnlySpan<string> allowed)
    {
        if (value is not null && !allowed.Contains(value))
        {
            Violated(value, member, $"Member must satisfy enum value set: [{string.Join(", ", allowed!)}]");
        }
    }

    public static bool HasNameCharacters(ReadOnlySpan<char> name)
        => !name.IsEmpty && !name.ContainsAnyExcept(s_nameCharacters);

    /// <summary>Characters of table and index names; null is absent and passes.</summary>
    public void NamePattern(string? value, string member)
    {
        if (value is not null && !HasNameCharacters(value))
        {
            Violated(value, member, "Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+");
        }
    }

    private static string Text(string shown, string member, string constraint)
        => $"Value{shown} at '{member}' failed to satisfy constraint: {constraint}";

    private void Add(Violation violation) => (_violations ??= []).Add(violation);

    private sealed record Violation(string Member, string Text, string? Current, bool IsAlone);
}
