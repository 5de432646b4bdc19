using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Requests;

/// <summary>The names of tables and indexes, and the ARNs that may stand for a table's name.</summary>
public static class TableNames
{
    public const int LengthMin = 3;
    public const int LengthMax = Limits.TableNameLengthMax;

    private const int ArnLengthMax = 1024;

    public static bool IsName(ReadOnlySpan<char> name)
        => name.Length is >= LengthMin and <= LengthMax && Constraints.HasNameCharacters(name);

    /// <summary>
    /// The table that a request names, by name or by ARN. An ARN of another region or account names a table that is not
    /// here; --strict-validation reports DynamoDB's errors for it.
    /// </summary>
    /// <param name="given">The member TableName; null when it is absent.</param>
    public static Outcome<string> Resolve(string? given, RouterOptions options)
    {
        if (given is not null && given.StartsWith("arn:", StringComparison.Ordinal))
        {
            return ResolveArn(given, options);
        }

        Constraints constraints = default;
        Check(given, "tableName", ref constraints);
        return constraints.Error is { } error ? error : given!; // null violates a constraint
    }

    /// <summary>The constraint that a batch's table names violate; null if all are valid.</summary>
    public static string? ConstraintOfKeys(IEnumerable<ReadOnlyMemory<byte>> names)
    {
        foreach (ReadOnlyMemory<byte> name in names)
        {
            string text = Encoding.UTF8.GetString(name.Span);
            if (!text.StartsWith("arn:", StringComparison.Ordinal) && !IsName(text))
            {
                return "Map keys must satisfy constraint: [Member must have length less than or equal to 255, "
                    + "Member must have length greater than or equal to 3, "
                    + "Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+]";
            }
        }

        return null;
    }

    /// <summary>Adds all constraint violations of a table name.</summary>
    public static void Check(string? name, string member, ref Constraints constraints)
        => Check(name, name?.Length ?? 0, member, ref constraints); // DynamoDB counts UTF-16 units here

    /// <summary>Adds all constraint violations of an index name or of ListTables' ExclusiveStartTableName. DynamoDB
    /// measures these in code points.</summary>
    public static void CheckIndex(string? name, string member, ref Constraints constraints)
        => Check(name, name?.EnumerateRunes().Count() ?? 0, member, ref constraints);

    /// <summary>Validates as item operations do: counts code points, and reports only the first violation.</summary>
    /// <param name="all">Report all violations, as UpdateItem does.</param>
    public static void CheckOfItems(string name, string member, bool all, ref Constraints constraints)
    {
        if (name.Length == 0)
        {
            const string constraint = "Member must have length greater than or equal to 1";
            constraints.Violated(
                name, member, constraint, $"Value at 'TableName' failed to satisfy constraint: {constraint}");
            return;
        }

        int length = name.EnumerateRunes().Count();
        bool fits = length is >= LengthMin and <= LengthMax;
        if (fits || all)
        {
            constraints.NamePattern(name, member);
        }

        constraints.Length(length, LengthMin, LengthMax, name, member);
    }

    private static void Check(string? name, int length, string member, ref Constraints constraints)
    {
        if (name is null)
        {
            constraints.Required(false, member);
            return;
        }

        constraints.Length(length, name.Length == 0 ? 1 : LengthMin, LengthMax, name, member);
        if (name.Length > 0)
        {
            constraints.NamePattern(name, member);
        }
    }

    private static Outcome<string> ResolveArn(string arn, RouterOptions options)
    {
        Span<Range> parts = stackalloc Range[7];
        ReadOnlySpan<char> text = arn;
        const string resource = "table/";
        if (text.Split(parts, ':') != 6 || text[parts[2]] is not "dynamodb"
            || !text[parts[5]].StartsWith(resource, StringComparison.Ordinal)
            || !IsName(text[parts[5]][resource.Length..]))
        {
            return ApiErrors.InvalidTableArn(
                arn[..Math.Min(arn.Length, ArnLengthMax)],
                isOfOtherType: arn.Split(':', 7) is [_, _, "dynamodb", _, _, var rest]
                    && rest.Split('/', 2) is [not "table", _]);
        }

        bool isOfRegion = text[parts[3]].SequenceEqual(options.Region);
        if (!isOfRegion || !text[parts[4]].SequenceEqual(options.Account))
        {
            return !options.IsStrict ? ApiErrors.TableNotFound(arn)
                : isOfRegion ? ApiErrors.ArnOfOtherAccount(arn)
                : ApiErrors.ArnOfOtherRegion(arn);
        }

        return new string(text[parts[5]][resource.Length..]);
    }
}
