using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>Finds the statements of a trust policy that admit more tokens than their author can want (hazard I5).
/// </summary>
internal static class FederatedTrust
{
    /// <summary>The issuers of which an Allow admits any subject, or for a shared issuer any tenant.</summary>
    public static IEnumerable<string> FindUnrestricted(PolicyStatement statement)
        => from principal in statement.IsDenial ? [] : statement.Principals
           where principal.Kind == PrincipalKind.Federated
               && statement.Actions.Contains(PolicyAction.AssumeWithWebIdentity)
               && !Array.Exists(statement.Conditions, condition => Restricts(condition, principal.Name))
           select principal.Name;

    private static bool Restricts(Condition condition, string issuer)
    {
        SharedIssuer? shared = SharedIssuers.Find(issuer);
        string? claim = condition.Key switch
        {
            { Name: ConditionName.Claim, Tag: var key } when key.StartsWith(issuer + ":", StringComparison.Ordinal)
                => key[(issuer.Length + 1)..],
            { Name: ConditionName.RoleSessionName } when shared is not null => SharedIssuer.SessionName,
            _ => null,
        };
        return claim is not null && !condition.Operator.IsNegated
            && (condition.Operator.Kind == OperandKind.String || condition.Operator.Text == "NumericEquals")
            && condition.Values.All(value => shared?.NamesTenant(claim, value)
                ?? (claim is not ("aud" or "oaud" or "azp" or "iss") && value.Trim('*').Length > 0));
    }
}
