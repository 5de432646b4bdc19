using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>Finds the statements of a trust policy that admit more tokens than their author can want (hazard I5).
/// </summary>
internal static class FederatedTrust
{
    /// <summary>The issuers of which an Allow admits any subject.</summary>
    public static IEnumerable<string> FindUnrestricted(PolicyStatement statement)
        => from principal in statement.IsDenial ? [] : statement.Principals
           where principal.Kind == PrincipalKind.Federated
               && statement.Actions.Contains(PolicyAction.AssumeWithWebIdentity)
               && !Array.Exists(statement.Conditions, condition => Restricts(condition, principal.Name))
           select principal.Name;

    private static bool Restricts(Condition condition, string issuer)
        => condition is { Key.Name: ConditionName.Claim, Operator.IsNegated: false }
            && (condition.Operator.Kind == OperandKind.String || condition.Operator.Text == "NumericEquals")
            && condition.Key.Tag.StartsWith(issuer + ":", StringComparison.Ordinal)
            && condition.Values.All(value => IsSpecific(issuer, condition.Key.Tag[(issuer.Length + 1)..], value));

    /// <summary>Anyone can get a token from GitHub, so the part of a value before its first wildcard or variable must
    /// have the whole name of an owner.</summary>
    private static bool IsSpecific(string issuer, string claim, string value)
    {
        int wildcard = value.AsSpan().IndexOfAny('*', '?', '$');
        string start = wildcard < 0 ? value + ":" : value[..wildcard];
        return (issuer == WebClaims.GitHub, claim) switch
        {
            (false, _) => claim is not ("aud" or "oaud" or "azp" or "iss") && value.Trim('*').Length > 0,
            (true, "sub") => start.Split(':', '/')
                is ["repo" or "repository_id" or "repository_owner" or "repository_owner_id", _, _, ..],
            (true, "repository" or "workflow_ref") => start.Contains('/'),
            (true, "repository_id" or "repository_owner" or "repository_owner_id") => wildcard < 0,
            _ => false,
        };
    }
}
