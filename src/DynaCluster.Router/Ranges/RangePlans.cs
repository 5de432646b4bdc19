using DynaCluster.Expressions;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Router.Parameters;
using Google.Protobuf;

namespace DynaCluster.Router.Ranges;

/// <summary>The plans of a Query or Scan; a plan is empty if its expression was not given.</summary>
/// <param name="Selection">The key selection; Query only.</param>
/// <param name="FilterNames">For a Query of an index, the top-level attributes that the filter refers to;
/// null if there is no filter.</param>
internal readonly record struct RangePlans(
    ByteString Filter, ByteString Projection, KeySelection? Selection, List<string>? FilterNames)
{
    public static Outcome<RangePlans> OfScan(
        ExpressionCompiler compiler, in ExpressionMembers expressions, in LegacyMembers legacy, ItemWriter scratch)
    {
        Outcome<Substitutions?> substitutions = expressions.Substitutions(scratch);
        if (substitutions.Error is not null)
        {
            return substitutions.Error;
        }

        return substitutions.Value is { } own
            ? Complete(compiler, expressions, own, [], onIndex: false)
            : OfLegacy(in legacy, scratch, [], onIndex: false);
    }

    public static Outcome<RangePlans> OfQuery(
        ExpressionCompiler compiler, in RangeReadInput input, ItemWriter scratch, in RangeSource source)
    {
        ref readonly ExpressionMembers expressions = ref input.Expressions;
        ref readonly LegacyMembers legacy = ref input.Legacy;
        Outcome<Substitutions?> substitutions = expressions.Substitutions(scratch);
        if (substitutions.Error is not null)
        {
            return substitutions.Error;
        }

        IReadOnlyList<KeyAttributeSchema> partitionKey = source.PartitionKey;
        IReadOnlyList<KeyAttributeSchema> sortKey = source.SortKey;
        Outcome<KeySelection> selection = expressions.KeyCondition is { } condition
            ? compiler.CompileKeyCondition(
                condition.Span, substitutions.Value!, partitionKey, sortKey) // there is an expression
            : legacy.KeySelection(scratch, partitionKey, sortKey);
        if (selection.Error is not null)
        {
            return selection.Error;
        }

        bool hasNoFilter = substitutions.Value is not null && expressions.Filter is null;
        KeyAttributeSchema[] keys = input.IsStatement || hasNoFilter ? [] : [.. partitionKey, .. sortKey];
        Outcome<RangePlans> plans = substitutions.Value is { } own
            ? Complete(compiler, expressions, own, keys, source.IsIndex && !input.IsStatement)
            : OfLegacy(in legacy, scratch, keys, source.IsIndex);
        return plans.Error is null ? plans.Value with { Selection = selection.Value } : plans;
    }

    private static Outcome<RangePlans> OfLegacy(
        in LegacyMembers legacy, ItemWriter scratch, IReadOnlyList<KeyAttributeSchema> keys, bool onIndex)
    {
        List<string>? names = onIndex ? [] : null;
        Outcome<ByteString> filter = legacy.Filter(scratch, keys, names);
        Outcome<ByteString> projection = legacy.Projection();
        return (filter.Error ?? projection.Error) is { } error
            ? error
            : new RangePlans(filter.Value, projection.Value, null, names);
    }

    public static Outcome<RangePlans> Complete(
        ExpressionCompiler compiler,
        in ExpressionMembers expressions,
        Substitutions substitutions,
        IReadOnlyList<KeyAttributeSchema> keys,
        bool onIndex)
    {
        ByteString filter = ByteString.Empty;
        List<string>? names = null;
        if (expressions.Filter is { } filterText)
        {
            names = onIndex ? [] : null;
            Outcome<byte[]> plan = compiler.CompileFilter(filterText.Span, substitutions, keys, names);
            if (plan.Error is not null)
            {
                return plan.Error;
            }

            filter = UnsafeByteOperations.UnsafeWrap(plan.Value);
        }

        Outcome<ByteString> projection = ProjectionPlan.Of(compiler, expressions.Projection, substitutions);
        if ((projection.Error ?? substitutions.CheckAllUsed()) is { } error)
        {
            return error;
        }

        return new RangePlans(filter, projection.Value, null, names);
    }
}
