using System.Text.RegularExpressions;
using DynaCluster.Router.Parameters;

namespace DynaCluster.Router.Imports;

/// <summary>The rules for the members that imports and exports share. A null value is absent.</summary>
internal static partial class BucketConstraints
{
    private const string Matches = "Member must satisfy regular expression pattern: ";

    [GeneratedRegex(@"\A[a-zA-Z0-9][-.a-zA-Z0-9_]*[a-zA-Z0-9]\z")]
    private static partial Regex BucketName { get; }

    public static void CheckToken(string? token, ref Constraints rules)
    {
        if (token is not null && (token.Length == 0 || token.Contains('$')))
        {
            rules.Violated(token, "clientToken", Matches + @"^[^\$]+$");
        }
    }

    /// <param name="path">The path of the structure that has the members: empty, or ending in a dot.</param>
    public static void CheckBucket(string? name, string? owner, string path, ref Constraints rules)
    {
        if (name is not null && !BucketName.IsMatch(name))
        {
            rules.Violated(name, path + "s3Bucket", Matches + @"^[a-z0-9A-Z]+[\.\-\w]*[a-z0-9A-Z]+$");
        }

        if (owner is not null && (owner.Length != 12 || !owner.All(char.IsAsciiDigit)))
        {
            rules.Violated(owner, path + "s3BucketOwner", Matches + "[0-9]{12}");
        }
    }

    public static void CheckDelimiter(string? delimiter, ref Constraints rules)
    {
        if (delimiter is not (null or "," or ";" or ":" or "|" or "\t" or " "))
        {
            rules.Violated(delimiter, "inputFormatOptions.csv.delimiter", Matches + @"[,;:|\t ]");
        }
    }

    /// <summary>Whether a prefix could name a path outside its bucket's directory.</summary>
    public static bool LeavesBucket(string prefix)
        => prefix.StartsWith('/') || prefix.Split('/').Contains("..") || prefix.AsSpan().ContainsAny('\\', '\0');
}
