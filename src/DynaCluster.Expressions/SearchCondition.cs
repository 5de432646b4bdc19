using System.Text;
using DynaCluster.Expressions.Binding;
using DynaCluster.Expressions.Plans;
using DynaCluster.Expressions.Syntax;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;

namespace DynaCluster.Expressions;

/// <param name="HashValue">The encoded value of the HASH attribute; empty if the index has none.</param>
/// <param name="Filter">A plan for the map of <see cref="VectorEntries.WriteFilterValues"/>; empty: no filter.</param>
public sealed record SearchSelection(ReadOnlyMemory<byte> HashValue, byte[] Filter);

/// <summary>
/// A SearchConditionExpression that has passed the checks which need no index. It is valid as long as its
/// substitutions.
/// </summary>
public sealed class SearchCondition
{
    private readonly SyntaxNode _root;
    private readonly Substitutions _substitutions;
    private readonly List<Term> _terms = [];

    /// <param name="root">Must have passed the checks of a FilterExpression.</param>
    /// <exception cref="ExpressionException">A search does not allow the condition.</exception>
    internal SearchCondition(SyntaxNode root, Substitutions substitutions)
    {
        (_root, _substitutions) = (root, substitutions);
        Collect(root, isRequired: true);
        if (_terms.Count > Limits.SearchConditionsMax)
        {
            throw new ExpressionException(ExpressionFaults.SearchConditionCount(_terms.Count));
        }
    }

    /// <param name="allowsRanges">False rejects them also on numbers, as DynamoDB did before November 2026.</param>
    public Outcome<SearchSelection> Bind(GlobalIndexSchema index, bool allowsRanges)
    {
        VectorSchema vector = index.Vector!; // only a vector index is searched
        KeyAttributeSchema? hash = vector.HasHash ? index.PartitionKey[0] : null;
        List<Term> onHash = _terms.FindAll(term => hash is not null && term.Attribute == hash.Name);
        ApiError? error = hash is null ? null
            : onHash.Count == 0 ? ApiErrors.SearchHashMissing
            : onHash.Exists(static term => term is not { Sign: "=", IsRequired: true })
                ? ApiErrors.SearchHashNotEqual(hash.Name)
            : onHash.Count > 1 ? ApiErrors.SearchHashRepeated
            : null;
        error ??= _terms.Select(term => Check(term, [.. vector.Filters, hash], allowsRanges)).OfType<ApiError>()
            .FirstOrDefault();
        ReadOnlyMemory<byte> hashValue = error is null && hash is not null ? onHash[0].Values[0] : default;
        error ??= hash is null ? null : KeyRules.CheckKeyValue(hash, new(hashValue.Span), isPartitionKey: true);
        if (error is not null)
        {
            return error;
        }

        using PlanWriter plan = new(PlanKind.Condition);
        new ConditionBinder(_substitutions, plan).Bind(ToFilter(_root, onHash.FirstOrDefault()?.Node));
        return new SearchSelection(hashValue, _terms.Count == onHash.Count ? [] : plan.ToArray());
    }

    private static ApiError? Check(Term term, KeyAttributeSchema?[] schema, bool allowsRanges)
    {
        if (term.Attribute is not { } name)
        {
            return null;
        }

        if (Array.Find(schema, one => one?.Name == name) is not { Type: var type })
        {
            return ApiErrors.SearchAttributeUnknown(name);
        }

        bool isRange = term.Sign is "<" or "<=" or ">" or ">=" or "BETWEEN";
        AttributeType other = term.Values.Select(static value => (AttributeType)value.Span[0])
            .FirstOrDefault(given => given != type);
        return isRange && type != AttributeType.Number
            ? ApiErrors.SearchRangeNotNumeric(term.Sign, name, type.Letters())
            : other != AttributeType.None ? ApiErrors.SearchValueType(name, other.Letters(), type.Letters())
            : isRange && !allowsRanges
                ? ApiErrors.InvalidExpression(
                    ExpressionKind.Search.ParameterName(), ExpressionFaults.SearchComparator)
            : null;
    }

    private void Collect(SyntaxNode node, bool isRequired)
    {
        if (node is JunctionNode junction)
        {
            Array.ForEach(junction.Conditions, one => Collect(one, isRequired && junction.All));
        }
        else if (node is NotNode not)
        {
            Collect(not.Condition, isRequired: false);
        }
        else
        {
            _terms.Add(TermOf(node) with { IsRequired = isRequired });
        }
    }

    private Term TermOf(SyntaxNode node)
    {
        (string sign, SyntaxNode[] operands) = node switch
        {
            ComparisonNode one => (ConditionBinder.OperatorOf(one).Sign, (SyntaxNode[])[one.Left, one.Right]),
            BetweenNode one => ("BETWEEN", [one.Operand, one.Lower, one.Upper]),
            InNode one => ("IN", [one.Operand, .. one.Candidates]),
            _ => (((CallNode)node).Name, ((CallNode)node).Arguments),
        };
        PathStep[][] paths = [.. operands.OfType<PathNode>().Select(path => PathBinder.Resolve(path, _substitutions))];
        CallNode? forbidden = operands.Prepend(node).OfType<CallNode>().FirstOrDefault(static call
            => call.Function is not (ExpressionFunction.AttributeExists or ExpressionFunction.AttributeNotExists));
        bool hasLaterPath = operands.Skip(1).Any(static operand => operand is PathNode);
        string? fault = Array.Exists(paths, static path => path.Length > 1) ? ExpressionFaults.SearchNested
            : forbidden is not null ? ExpressionFaults.SearchFunction(forbidden.Name)
            : node is InNode && hasLaterPath ? ExpressionFaults.SearchInList
            : node is BetweenNode && hasLaterPath ? ExpressionFaults.SearchBounds
            : paths.Length > 1 ? ExpressionFaults.SearchSeveralAttributes
            : null;
        return fault is not null ? throw new ExpressionException(fault) : new Term(
            node, sign, paths is [[var step]] ? Encoding.UTF8.GetString(step.Name.Span) : null,
            [.. operands.OfType<ValueNode>().Select(value => OperandBinder.Value(value, _substitutions))]);
    }

    /// <summary>Copies a condition with comparable values. The key range already satisfies the term on the HASH
    /// attribute, so it becomes true.</summary>
    private SyntaxNode ToFilter(SyntaxNode node, SyntaxNode? onHash)
    {
        SyntaxNode Copy(SyntaxNode part) => ToFilter(part, onHash);
        return node switch
        {
            _ when node == onHash => new JunctionNode(all: true, []),
            JunctionNode one => new JunctionNode(one.All, Array.ConvertAll(one.Conditions, Copy)),
            NotNode one => new NotNode(Copy(one.Condition)),
            ComparisonNode one => new ComparisonNode(one.Comparison, Copy(one.Left), Copy(one.Right)),
            BetweenNode one => new BetweenNode(Copy(one.Operand), Copy(one.Lower), Copy(one.Upper)),
            InNode one => new InNode(Copy(one.Operand), Array.ConvertAll(one.Candidates, Copy)),
            ValueNode one => ToComparable(one),
            _ => node,
        };
    }

    private ValueNode ToComparable(ValueNode node)
    {
        using ItemWriter literal = new(64);
        VectorEntries.WriteComparable(new AttributeView(OperandBinder.Value(node, _substitutions).Span), literal);
        return new ValueNode(default) { Literal = literal.ToArray() };
    }

    /// <summary>A comparison or a function call.</summary>
    /// <param name="Attribute">Null if it compares only values.</param>
    private sealed record Term(SyntaxNode Node, string Sign, string? Attribute, ReadOnlyMemory<byte>[] Values)
    {
        /// <summary>It is not inside OR or NOT.</summary>
        public bool IsRequired { get; init; }
    }
}
