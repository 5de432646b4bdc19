using DynaCluster.Protocol;

namespace DynaCluster.Router.Iam;

/// <summary>
/// An ephemeral server accepts the AWS managed policies that are not built in, and stores a placeholder that allows
/// nothing. Its stored name has a prefix, because an account may have a policy of the same name.
/// </summary>
internal static class PlaceholderPolicies
{
    private const string Prefix = "aws@";
    private const string Description = "A placeholder for an AWS managed policy. It allows nothing.";

    private const string Document =
        """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"none:null","Resource":"*"}]}""";

    public static bool Is(AccessRecord record) => record is { Kind: AccessKind.Policy, Description: Description }
        && record.Name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The name that the IAM API shows for any record.</summary>
    public static string NameOf(AccessRecord record) => Is(record) ? record.Name[Prefix.Length..] : record.Name;

    /// <param name="path">From the first to the last slash of the policy's ARN.</param>
    public static AccessRecord Create(string name, string path) => new()
    {
        Kind = AccessKind.Policy,
        Name = Prefix + name,
        Path = path,
        Description = Description,
        Document = Document,
    };
}
