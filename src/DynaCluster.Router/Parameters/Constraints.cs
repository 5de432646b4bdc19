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
    /// <summary>DynamoDB reports at most this many violations.</summary>
    private const int ViolationsMax = 10;

    /// <summary>The violations among which those are chosen.</summary>
    private const int CollectedMax = 1000;

    /// <summary>A longer value is cut short in the message.</summary>
    private const int ShownLengthMax = 64 * 1024;

    private static readonly SearchValues<char> s_nameCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-");

    private List<Violation>? _violations;

    /// <summary>The Streams API never repeats a value in its errors.</summary>
    public bool HidesValues { get; init; }

    /// <summary>Null if no constraint is violated.</summary>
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

    /// <summary>Adds a violation. A null <paramref name="value"/> is shown as null, without quotes.</summary>
    /// <param name="current">The whole violation in DynamoDB's current wording; null if that is the same as the earlier
    /// wording.</param>
    /// <param name="isAlone">Whether the current wording reports only this violation.</param>
    public void Violated(string? value, string member, string constraint, string? current = null, bool isAlone = false)
        => Add(new Violation(
            member, Text(value is null ? " null" : HidesValues ? "" : $" '{Shown(value)}'", member, constraint),
            current, isAlone));

    /// <summary>Adds a violation for a member whose value DynamoDB omits from the message.</summary>
    public void ViolatedUnshown(string member, string constraint)
        => Add(new Violation(member, Text("", member, constraint), null, false));

    public void Required(bool present, string member)
    {
        if (!present)
        {
            Violated(null, member, "Member must not be null");
        }
    }

    /// <summary>Checks the length of a string or list. <paramref name="shown"/> is the value as the error shows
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

    /// <summary>Checks the bounds of a number. Null means absent, and is valid.</summary>
    /// <param name="named">The member's name in DynamoDB's current wording, which omits the value; null if the wording
    /// has not changed.</param>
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

    /// <summary>Checks an enum value. Null means absent, and is valid.</summary>
    /// <param name="allowed">The valid values, in the order in which DynamoDB lists them.</param>
    public void OneOf(string? value, string member, params ReadOnlySpan<string> allowed)
    {
        if (value is not null && !allowed.Contains(value))
        {
            Violated(value, member, $"Member must satisfy enum value set: [{string.Join(", ", allowed!)}]");
        }
    }

    public static bool HasNameCharacters(ReadOnlySpan<char> name)
        => !name.IsEmpty && !name.ContainsAnyExcept(s_nameCharacters);

    /// <summary>Checks the characters of a table or index name. Null means absent, and is valid.</summary>
    public void NamePattern(string? value, string member)
    {
        if (value is not null && !HasNameCharacters(value))
        {
            Violated(value, member, "Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+");
        }
    }

    private static string Text(string shown, string member, string constraint)
        => $"Value{shown} at '{member}' failed to satisfy constraint: {constraint}";

    private static ReadOnlySpan<char> Shown(string value)
        => value.Length <= ShownLengthMax
            ? value
            : value.AsSpan(0, ShownLengthMax - (char.IsLowSurrogate(value[ShownLengthMax]) ? 1 : 0));

    private void Add(Violation violation)
    {
        if ((_violations ??= []).Count < CollectedMax)
        {
            _violations.Add(violation);
        }
    }

    private sealed record Violation(string Member, string Text, string? Current, bool IsAlone);
}
