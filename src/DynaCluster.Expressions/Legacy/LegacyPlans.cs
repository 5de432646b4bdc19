using System.Text;
using DynaCluster.Expressions.Binding;
using DynaCluster.Expressions.Plans;
using DynaCluster.Expressions.Syntax;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;

namespace DynaCluster.Expressions.Legacy;

/// <summary>
/// Compiles the legacy conditional parameters, which list attributes one by one, into the same plans as expressions.
/// </summary>
public static class LegacyPlans
{
    /// <param name="conditions">At least one.</param>
    /// <param name="any">One that holds is enough: ConditionalOperator OR.</param>
    public static Outcome<byte[]> Condition(IReadOnlyList<AttributeCondition> conditions, bool any)
    {
        foreach (AttributeCondition condition in conditions)
        {
            if (ConditionCheck.Run(condition) is { } error)
            {
                return error;
            }
        }

        SyntaxNode[] nodes = [.. conditions.Select(NodeOf)];
        try
        {
            using PlanWriter plan = new(PlanKind.Condition);
            new ConditionBinder(Nothing(), plan) { InOperandsMax = int.MaxValue } // only expressions have that limit
                .Bind(nodes.Length == 1 ? nodes[0] : new JunctionNode(!any, nodes));
            return plan.ToArray();
        }
        catch (ExpressionException e)
        {
            return ApiErrors.InvalidParameter(e.Reason); // the plan is too large
        }
    }

    /// <summary>The same of a Query, whose filter may not name the keys that it reads by.</summary>
    public static Outcome<byte[]> QueryFilter(
        IReadOnlyList<AttributeCondition> conditions, bool any, IReadOnlyList<KeyAttributeSchema> keys)
    {
        Outcome<byte[]> plan = Condition(conditions, any);
        KeyAttributeSchema? key = conditions.Select(c => KeyAttributes.Find(keys, c.Name.Span)).FirstOrDefault(
            static found => found is not null);
        return plan.Error is null && key is not null ? ApiErrors.QueryFilterOnKey(key.Name) : plan;
    }

    public static Outcome<KeySelection> KeyConditions(
        IReadOnlyList<AttributeCondition> conditions,
        IReadOnlyList<KeyAttributeSchema> partitionKey,
        IReadOnlyList<KeyAttributeSchema> sortKey)
    {
        foreach (AttributeCondition condition in conditions)
        {
            if (ConditionCheck.Run(condition) is { } error)
            {
                return error;
            }

            bool isKey = KeyAttributes.Find(partitionKey, condition.Name.Span) is not null
                || KeyAttributes.Find(sortKey, condition.Name.Span) is not null;
            if (isKey && !IsIndexable(condition.Comparison))
            {
                return ApiErrors.ComparisonNotIndexable;
            }
        }

        if (conditions.Any(static condition => !IsIndexable(condition.Comparison)))
        {
            return ApiErrors.KeyConditionNotSupported();
        }

        try
        {
            return new KeyConditionBinder(Nothing(), partitionKey, sortKey)
                .Bind(new JunctionNode(all: true, [.. conditions.Select(NodeOf)]));
        }
        catch (ApiException e)
        {
            return e.Error;
        }
    }

    /// <param name="updates">At least one; each of another attribute.</param>
    public static Outcome<byte[]> Update(IReadOnlyList<AttributeUpdate> updates, TableSchema schema)
    {
        foreach (AttributeUpdate update in updates)
        {
            if (Check(update) is { } error)
            {
                return error;
            }
        }

        SectionNode[] sections = [.. updates.GroupBy(SectionOf).OrderBy(static section => section.Key)
            .Select(static section => new SectionNode(section.Key, [.. section.Select(ActionOf)]))];
        try
        {
            return new UpdateBinder(Nothing(), schema).Bind(new UpdateNode(sections));
        }
        catch (ApiException e)
        {
            return e.Error;
        }
    }

    /// <summary>Of AttributesToGet.</summary>
    /// <param name="names">UTF-8; at least one.</param>
    public static Outcome<byte[]> Projection(IReadOnlyList<ReadOnlyMemory<byte>> names)
    {
        string[] texts = [.. names.Select(static name => Encoding.UTF8.GetString(name.Span))];
        if (texts.Length != texts.Distinct(StringComparer.Ordinal).Count())
        {
            string twice = texts.GroupBy(static text => text).First(static same => same.Count() > 1).Key;
            return ApiErrors.AttributeToGetTwice(twice);
        }

        using PlanWriter plan = new(PlanKind.Projection);
        PathTree.Build([.. names.Select(static name => PathOf(name).Steps)]).Write(plan, static _ => 0);
        return plan.ToArray();
    }

    private static ApiError? Check(AttributeUpdate update)
    {
        if (update.Value.IsEmpty)
        {
            return update.Action == AttributeAction.Delete ? null : ApiErrors.UpdateWithoutValue;
        }

        var type = (AttributeType)update.Value.Span[0];
        return update.Action switch
        {
            AttributeAction.Delete when !TypeNames.IsSet(type) => ApiErrors.DeletionType(type.Letters()),
            AttributeAction.Add when !TypeNames.IsSet(type) && type is not (AttributeType.Number or AttributeType.List)
                => ApiErrors.AdditionType(type.Letters()),
            _ => null,
        };
    }

    private static TokenKind SectionOf(AttributeUpdate update) => update.Action switch
    {
        AttributeAction.Put => TokenKind.Set,
        AttributeAction.Add => IsList(update) ? TokenKind.Set : TokenKind.Add,
        _ => update.Value.IsEmpty ? TokenKind.Remove : TokenKind.Delete,
    };

    private static ActionNode ActionOf(AttributeUpdate update)
    {
        PathNode path = PathOf(update.Name);
        if (update.Value.IsEmpty)
        {
            return new ActionNode(path, value: null);
        }

        // Elements that are added to a list stand at its end.
        ValueNode value = ValueOf(update.Value);
        return new ActionNode(path, update.Action == AttributeAction.Add && IsList(update)
            ? new CallNode("list_append", [new CallNode("if_not_exists", [path, ValueOf(EmptyList())]), value])
            : value);
    }

    private static bool IsList(AttributeUpdate update)
        => !update.Value.IsEmpty && update.Value.Span[0] == (byte)AttributeType.List;

    private static byte[] EmptyList()
    {
        using ItemWriter list = new(16);
        list.BeginList();
        list.EndList();
        return list.ToArray();
    }

    private static bool IsIndexable(AttributeComparison comparison) => comparison
        is AttributeComparison.Eq or AttributeComparison.Le or AttributeComparison.Lt or AttributeComparison.Ge
        or AttributeComparison.Gt or AttributeComparison.Between or AttributeComparison.BeginsWith;

    private static SyntaxNode NodeOf(AttributeCondition condition)
    {
        PathNode path = PathOf(condition.Name);
        SyntaxNode[] values = [.. condition.Values.Select(ValueOf)];
        return condition.Comparison switch
        {
            AttributeComparison.Null => new CallNode("attribute_not_exists", [path]),
            AttributeComparison.NotNull => new CallNode("attribute_exists", [path]),
            AttributeComparison.Contains => new CallNode("contains", [path, values[0]]),
            AttributeComparison.NotContains => new JunctionNode( // unlike NOT contains(), false for a missing attribute
                all: true,
                [new CallNode("attribute_exists", [path]), new NotNode(new CallNode("contains", [path, values[0]]))]),
            AttributeComparison.BeginsWith => new CallNode("begins_with", [path, values[0]]),
            AttributeComparison.Between => new BetweenNode(path, values[0], values[1]),
            AttributeComparison.In => new InNode(path, values),
            _ => new ComparisonNode(
                condition.Comparison switch
                {
                    AttributeComparison.Eq => TokenKind.Equal,
                    AttributeComparison.Ne => TokenKind.NotEqual,
                    AttributeComparison.Le => TokenKind.LessOrEqual,
                    AttributeComparison.Lt => TokenKind.Less,
                    AttributeComparison.Ge => TokenKind.GreaterOrEqual,
                    _ => TokenKind.Greater,
                },
                path,
                values[0]),
        };
    }

    private static PathNode PathOf(ReadOnlyMemory<byte> name) => new([new PathStep(PathStepKind.Name, name, 0)]);

    private static ValueNode ValueOf(ReadOnlyMemory<byte> value) => new(default) { Literal = value };

    private static Substitutions Nothing() => new(default, default);
}
