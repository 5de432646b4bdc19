using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Conditions;

/// <summary>Whether a value of the request matches one value of a condition.</summary>
internal delegate bool ValueTest(string value, ConditionContext context);

internal enum Quantifier
{
    None,
    ForAllValues,
    ForAnyValue,
}

/// <summary>One operator applied to one condition key.</summary>
/// <param name="Values">The values as the policy spells them.</param>
internal sealed record Condition(ConditionOperator Operator, ConditionKey Key, string[] Values, ValueTest[] Tests)
{
    /// <param name="isDenial">Without a quantifier, an Allow needs all values of the request to match, and a Deny needs
    /// one. So a batch never passes because of its other items.</param>
    public bool Holds(ConditionContext context, bool isDenial)
    {
        if (Key.IsOfItems && !context.KnowsItems)
        {
            return !isDenial;
        }

        IReadOnlyList<string> values = context.ValuesOf(Key);
        if (Operator.Kind == OperandKind.Null)
        {
            return Passes(values.Count == 0 ? "true" : "false", context);
        }

        if (values.Count == 0)
        {
            // Any name can be a claim, so a misspelled one must not help the caller (hazard I6).
            return Key.Name == ConditionName.Claim
                ? isDenial
                : Operator is { IfExists: true } or { Quantifier: Quantifier.ForAllValues }
                    or { Quantifier: Quantifier.None, IsNegated: true };
        }

        bool needsAll = Operator.Quantifier == Quantifier.None
            ? !isDenial
            : Operator.Quantifier == Quantifier.ForAllValues;
        for (int i = 0; i < values.Count; i++)
        {
            if (Passes(values[i], context) != needsAll)
            {
                return !needsAll;
            }
        }

        return needsAll;
    }

    private bool Passes(string value, ConditionContext context)
    {
        foreach (ValueTest test in Tests)
        {
            if (test(value, context))
            {
                return !Operator.IsNegated;
            }
        }

        return Operator.IsNegated;
    }
}
