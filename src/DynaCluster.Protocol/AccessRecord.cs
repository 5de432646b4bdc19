namespace DynaCluster.Protocol;

/// <summary>A user, group, role, policy, network, provider or resource policy.</summary>
public sealed partial class AccessRecord
{
    /// <summary>Precedes the name of a provider in the URL of its issuer.</summary>
    public const string IssuerScheme = "https://";

    /// <summary>The ARN of a user, group, role, stored policy or provider.</summary>
    public string ArnIn(string account) => $"arn:aws:iam::{account}:"
        + (Kind == AccessKind.Provider ? "oidc-provider" : Kind.ToString().ToLowerInvariant())
        + (Path.Length > 0 ? Path : "/") + Name;
}
