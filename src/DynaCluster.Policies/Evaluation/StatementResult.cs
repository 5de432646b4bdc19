using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Evaluation;

/// <summary>Explains what one statement contributes to a decision.</summary>
/// <param name="Mismatch">Why the statement does not apply; null if it does.</param>
public sealed record StatementResult(AttachedPolicy Policy, PolicyStatement Statement, string? Mismatch)
{
    /// <summary>Examines every statement that has the action.</summary>
    public static IEnumerable<StatementResult> AllOf(
        Principal principal, PolicyAction action, string resource, AttachedPolicy? resourcePolicy,
        ConditionContext context)
        => from policy in resourcePolicy is null ? principal.Policies : principal.Policies.Append(resourcePolicy)
           from statement in policy.Document.Statements
           where statement.AppliesTo(action)
           let grants = PolicyEvaluator.GrantsOf(principal, policy, statement)
           select new StatementResult(
               policy,
               statement,
               grants == 0 ? "it names other principals"
                   : !statement.Covers(action, resource, context) ? "it names other resources"
                   : statement.FindUnmet(action, context) is { } unmet ? Describe(action, unmet, context)
                   : grants == PolicyEvaluator.Grants.Account && !statement.IsDenial
                       && policy.Layer == PolicyLayer.Resource
                       ? "it names the account, which leaves the decision to identity-based policies"
                   : null);

    /// <summary>The keys of the conditions that keep the policy's Allow statements from applying to a principal.
    /// </summary>
    public static IEnumerable<string> UnmetKeysOf(
        Principal principal, PolicyAction action, AttachedPolicy policy, ConditionContext context)
        => policy.Document.Statements.Where(statement => !statement.IsDenial && statement.AppliesTo(action)
                && PolicyEvaluator.GrantsOf(principal, policy, statement) != 0)
            .Select(statement => statement.FindUnmet(action, context)?.Key.Text).OfType<string>().Distinct();

    private static string Describe(PolicyAction action, Condition condition, ConditionContext context)
        => $"{condition.Operator.Text} {condition.Key.Text} [{string.Join(", ", condition.Values)}] is false for "
            + (action.IsSearch && condition.Key.IsOfItems ? "every search, because a search can return any item"
                : context.ValuesOf(condition.Key) is { Count: > 0 } values ? $"[{string.Join(", ", values)}]"
                : "a request without that key");
}
