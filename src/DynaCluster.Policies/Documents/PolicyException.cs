namespace DynaCluster.Policies.Documents;

/// <summary>A policy document is invalid or uses something that is not supported.</summary>
/// <param name="reason">A sentence without its period.</param>
/// <param name="position">The line, the column and the path of the element; empty for the whole document.</param>
public sealed class PolicyException(string reason, string position = "")
    : Exception(position.Length == 0 ? reason : $"{reason} ({position})")
{
    public const string InvalidJson = "This policy contains invalid Json";

    public string Reason => reason;

    /// <summary>The reason concerns a principal, for which DynamoDB has its own message.</summary>
    public bool IsOfPrincipal { get; init; }
}
