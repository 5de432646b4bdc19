using DynaCluster.Expressions.Binding;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;

namespace DynaCluster.Expressions.Legacy;

/// <summary>DynamoDB's table-independent validation of a legacy attribute condition.</summary>
internal static class ConditionCheck
{
    public static ApiError? Run(AttributeCondition condition)
    {
        (AttributeComparison comparison, IReadOnlyList<ReadOnlyMemory<byte>> values) =
            (condition.Comparison, condition.Values);
        if (!Takes(comparison, values.Count))
        {
            return ApiErrors.ComparisonArguments(Word(comparison));
        }

        for (int i = 0; i < values.Count; i++)
        {
            AttributeType type = TypeOf(values[i]);
            if (type != TypeOf(values[0]))
            {
                return ApiErrors.ComparisonTypesDiffer;
            }

            if (!Takes(comparison, type))
            {
                return ApiErrors.ComparisonType(Word(comparison), type.Letters());
            }
        }

        return comparison == AttributeComparison.Between && BytesOf(values[0]).SequenceCompareTo(BytesOf(values[1])) > 0
            ? ApiErrors.ComparisonBounds
            : null;
    }

    /// <summary>As requests write it.</summary>
    public static string Word(AttributeComparison comparison) => comparison switch
    {
        AttributeComparison.NotNull => "NOT_NULL",
        AttributeComparison.NotContains => "NOT_CONTAINS",
        AttributeComparison.BeginsWith => "BEGINS_WITH",
        _ => comparison.ToString().ToUpperInvariant(),
    };

    private static bool Takes(AttributeComparison comparison, int values) => comparison switch
    {
        AttributeComparison.Null or AttributeComparison.NotNull => values == 0,
        AttributeComparison.Between => values == 2,
        AttributeComparison.In => values > 0,
        _ => values == 1,
    };

    private static bool Takes(AttributeComparison comparison, AttributeType type) => comparison switch
    {
        AttributeComparison.Eq or AttributeComparison.Ne => true,
        AttributeComparison.BeginsWith => type is AttributeType.String or AttributeType.Binary,
        AttributeComparison.Contains or AttributeComparison.NotContains
            => TypeNames.IsOrdered(type) || type is AttributeType.Bool or AttributeType.Null,
        _ => TypeNames.IsOrdered(type),
    };

    private static AttributeType TypeOf(ReadOnlyMemory<byte> value) => (AttributeType)value.Span[0];

    private static ReadOnlySpan<byte> BytesOf(ReadOnlyMemory<byte> value) => new AttributeView(value.Span).Bytes;
}
