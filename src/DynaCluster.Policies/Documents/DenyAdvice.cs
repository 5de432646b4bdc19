using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>Finds the actions and resources of a Deny that no request to a cluster can match.</summary>
public sealed class DenyAdvice(string region, string account, DateTimeOffset now)
{
    /// <summary>Of the reasons for the actions of a wildcard, the first in the alphabet is the most specific.</summary>
    private const string NoOperation = "no operation here needs such an action";

    private static readonly string[] s_shapes =
    [
        .. PolicyAction.All.Concat(PolicyAction.DenyOnly.SelectMany(static actions => actions))
            .SelectMany(ActionTargets.ResourcesOf).Distinct(),
    ];

    /// <param name="owner">The ARN of the table, stream or role that has the policy; null for other policies.</param>
    public IEnumerable<string> Of(PolicyDocument document, string? owner)
    {
        string reach = owner?.Split('/') switch
        {
            null => "",
            [var type, ..] when type.EndsWith(":role", StringComparison.Ordinal) => ActionTargets.Role,
            [_, _, "stream", ..] => ActionTargets.Stream,
            _ => ActionTargets.Table,
        };
        return from statement in document.Statements
               where statement.IsDenial
               let ofActions = OfActions(statement, reach).ToArray()
               from warning in ofActions.Length > 0 ? ofActions : OfResources(statement)
               select $"Statement {statement.Label}: {warning}. Correct or remove it.";
    }

    /// <param name="reach">The beginning of the shapes that the policy applies to.</param>
    private IEnumerable<string> OfActions(PolicyStatement statement, string reach)
    {
        HashSet<string> covered = [.. statement.Actions.SelectMany(ActionTargets.ResourcesOf).Distinct()
            .Where(shape => shape.StartsWith(reach, StringComparison.Ordinal) && MayCover(statement, Here(shape)))];
        Dictionary<PolicyAction, string?> reasons =
            statement.Actions.ToDictionary(static action => action, action => FindReason(statement, action, covered));
        return from entry in statement.Entries
               where entry.Actions.Length > 0 || !PolicyParser.IsComposite(entry.Text) // the parser warns of those
               let all = entry.Actions.Select(action => reasons[action])
               where all.All(static reason => reason is not null)
               group entry.Text by all.Order(StringComparer.Ordinal).FirstOrDefault(NoOperation) into idle
               select $"The Deny of {string.Join(", ", idle)} can never match, because {idle.Key}";
    }

    private IEnumerable<string> OfResources(PolicyStatement statement)
        => from pattern in statement.IsNotResource ? [] : statement.Resources
           where !s_shapes.Any(shape => pattern.MayMatch(Here(shape)))
           select $"The Deny on {pattern.Text} can never match, because no resource here has such an ARN";

    private string Here(string shape)
        => shape.Replace("!", region, StringComparison.Ordinal).Replace("@", account, StringComparison.Ordinal);

    private string? FindReason(PolicyStatement statement, PolicyAction action, HashSet<string> covered)
    {
        if (ActionTargets.ResourcesOf(action) is not [var usual, ..] shapes)
        {
            return NoOperation;
        }

        if (!covered.Overlaps(shapes))
        {
            return "its resources or its policy do not cover what that is evaluated on, such as " + Here(usual)
                .Replace("/#", "/NAME", StringComparison.Ordinal).Replace('#', '*').Replace('%', '*');
        }

        return Array.Find(statement.Conditions, condition => !MayHold(condition, action)) is { } unmet
            ? $"its condition on {unmet.Key.Text} is false for every such request"
            : null;
    }

    private static bool MayCover(PolicyStatement statement, string shape) => statement.IsNotResource
        ? statement.Resources.All(static pattern => pattern.Fields.Length > 1)
        : statement.Resources.Length == 0 || statement.Resources.Any(pattern => pattern.MayMatch(shape));

    private bool MayHold(Condition condition, PolicyAction action)
    {
        bool isDeadline = condition.Operator.Text.Contains("LessThan", StringComparison.Ordinal);
        string?[]? values = condition.Key.Name switch
        {
            ConditionName.PrincipalAccount or ConditionName.ResourceAccount => [account],
            ConditionName.CurrentTime when isDeadline => [FormattableString.Invariant($"{now.UtcDateTime:s}Z")],
            ConditionName.EpochTime when isDeadline => [FormattableString.Invariant($"{now.ToUnixTimeSeconds()}")],
            var key => ActionTargets.ValuesOf(key, action),
        };
        return values is null || (values is not [null] && condition.Values.Any(static value => value.Contains('$')))
            || values.Any(value => condition.Holds(new OneValue(value), isDenial: true));
    }

    private sealed class OneValue(string? value) : ConditionContext
    {
        public override IReadOnlyList<string> ValuesOf(ConditionKey key) => value is null ? [] : [value];
    }
}
