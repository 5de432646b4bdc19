using DynaCluster.Policies.Conditions;
using DynaCluster.Policies.Patterns;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

/// <summary>A compiled statement of a policy. Immutable.</summary>
public sealed class PolicyStatement
{
    private static readonly PolicyAction s_scan = PolicyAction.Of("Scan");
    private static readonly PolicyAction s_search = PolicyAction.Of("SearchVectors");

    private static readonly PolicyAction[] s_reads =
        [.. ((string[])["GetItem", "BatchGetItem", "Query", "PartiQLSelect"]).Select(PolicyAction.Of)];

    /// <summary>The statement's Sid, or else its number from 1.</summary>
    public required string Label { get; init; }

    public required bool IsDenial { get; init; }

    /// <summary>The actions that the statement applies to, with NotAction resolved.</summary>
    public required IReadOnlySet<PolicyAction> Actions { get; init; }

    internal bool IsNotAction { get; init; }

    /// <summary>Each value of Action, or NotAction as a whole, with the actions that it stands for.</summary>
    internal (string Text, PolicyAction[] Actions)[] Entries { get; init; } = [];

    /// <summary>Empty in a policy that is attached to an identity.</summary>
    public IReadOnlyList<PrincipalName> Principals { get; init; } = [];

    /// <summary>Empty in a trust policy, which applies to its role.</summary>
    internal ArnPattern[] Resources { get; init; } = [];

    internal bool IsNotResource { get; init; }

    internal Condition[] Conditions { get; init; } = [];

    internal bool HasResourceVariables => Array.Exists(Resources, static pattern => pattern.HasVariables);

    /// <summary>Whether the statement hides items that a search would return (hazard V6). A NotAction that names
    /// SearchVectors exempts searches on purpose.</summary>
    private bool RestrictsReading => IsDenial && (!IsNotAction || Actions.Contains(s_search))
        && (Actions.Contains(s_scan)
            || (Actions.Overlaps(s_reads) && Array.Exists(Conditions, static one => one.Key.IsOfItems)));

    internal bool AppliesTo(PolicyAction action) => Actions.Contains(action) || (action.IsSearch && RestrictsReading);

    internal bool Covers(PolicyAction action, string resource, ConditionContext context)
        => Matches(action, resource, context)
            || (action.IsSearch && !IsNotResource && RestrictsReading
                && resource.LastIndexOf("/index/", StringComparison.Ordinal) is var end and > 0
                && Matches(action, resource[..end], context));

    private bool Matches(PolicyAction action, string resource, ConditionContext context)
    {
        // The cluster stands for every DAX cluster, and the resource * of IAM for every identity.
        bool isOfWholeService = action.IsDenyOnly
            && (action.Service == "dax" || (action.Service == "iam" && resource.EndsWith('*') && !IsNotResource));
        foreach (ArnPattern pattern in Resources)
        {
            if (pattern.Matches(resource, context) || (isOfWholeService && pattern.IsOf(action.Service, resource)))
            {
                return !IsNotResource;
            }
        }

        return IsNotResource || Resources.Length == 0;
    }

    /// <summary>A Deny of IAM, Kinesis or DAX does not fail because of a key that cannot be evaluated. For a search,
    /// a condition on items is true in a Deny and false in an Allow.</summary>
    /// <returns>Null if all conditions hold.</returns>
    internal Condition? FindUnmet(PolicyAction action, ConditionContext context)
    {
        foreach (Condition condition in Conditions)
        {
            bool holds = condition.Key.IsOfItems && action.IsSearch ? IsDenial : condition.Holds(context, IsDenial);
            if (!holds && !(action.IsDenyOnly && condition.Key.Name == ConditionName.Foreign))
            {
                return condition;
            }
        }

        return null;
    }
}
