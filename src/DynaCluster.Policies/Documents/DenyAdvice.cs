using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>Finds the actions of a Deny that no request can match.</summary>
public static class DenyAdvice
{
    /// <param name="owner">The ARN of the table, stream or role that has the policy; null for other policies.</param>
    public static IEnumerable<string> Of(PolicyDocument document, string? owner)
    {
        string reach = owner?.Split('/') switch
        {
            null => "",
            [var type, ..] when type.EndsWith(":role", StringComparison.Ordinal) => ActionTargets.Role,
            [_, _, "stream", ..] => ActionTargets.Stream,
            _ => ActionTargets.Table,
        };
        foreach (PolicyStatement statement in document.Statements.Where(static one => one.IsDenial))
        {
            Dictionary<string, bool> covered = statement.Actions.SelectMany(ActionTargets.ResourcesOf).Distinct()
                .ToDictionary(
                    static shape => shape,
                    shape => shape.StartsWith(reach, StringComparison.Ordinal) && MayCover(statement, shape));
            Dictionary<PolicyAction, string?> reasons = statement.Actions.ToDictionary(
                static action => action, action => FindReason(statement, action, covered));
            foreach (IGrouping<string?, string> idle in statement.Entries
                .Where(entry => entry.Actions.All(action => reasons[action] is not null))
                .GroupBy(
                    entry => entry.Actions.Select(action => reasons[action]).Order(StringComparer.Ordinal)
                        .FirstOrDefault(NoOperation),
                    static entry => entry.Text))
            {
                yield return $"Statement {statement.Label}: The Deny of {string.Join(", ", idle)} can never match, "
                    + $"because {idle.Key}. Correct or remove it.";
            }
        }
    }

    /// <summary>Of the reasons for the actions of a wildcard, the first in the alphabet is the most specific.</summary>
    private static string NoOperation => "no operation here needs such an action";

    private static string? FindReason(PolicyStatement statement, PolicyAction action, Dictionary<string, bool> covered)
        => ActionTargets.ResourcesOf(action) is not [_, ..] shapes ? NoOperation
            : !shapes.Any(shape => covered[shape]) ? "its resources or its policy do not cover what is evaluated, such "
                + $"as {shapes[0].Replace('#', '*').Replace('%', '*')}"
            : Array.Find(statement.Conditions, condition => !MayHold(condition, action)) is { } unmet
                ? $"its condition on {unmet.Key.Text} is false for every such request"
            : null;

    private static bool MayCover(PolicyStatement statement, string shape) => statement.IsNotResource
        ? statement.Resources.All(static pattern => pattern.Fields.Length > 1)
        : statement.Resources.Length == 0 || statement.Resources.Any(pattern => pattern.MayMatch(shape));

    private static bool MayHold(Condition condition, PolicyAction action)
        => ActionTargets.ValuesOf(condition.Key.Name, action) is not { } values
            || (values is not [null] && condition.Values.Any(static value => value.Contains('$')))
            || values.Any(value => condition.Holds(new OneValue(value), isDenial: true));

    private sealed class OneValue(string? value) : ConditionContext
    {
        public override IReadOnlyList<string> ValuesOf(ConditionKey key) => value is null ? [] : [value];
    }
}
