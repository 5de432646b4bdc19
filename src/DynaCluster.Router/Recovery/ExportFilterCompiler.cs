using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Ranges;
using Google.Protobuf;

namespace DynaCluster.Router.Recovery;

/// <summary>Validates the FilterSpecification of an export by the rules of Query, or of Scan if it has no key
/// condition, and compiles it.</summary>
public static class ExportFilterCompiler
{
    public static Outcome<ExportFilter> Compile(
        ExpressionCompiler compiler, FilterSpecification given, TableDefinition definition)
    {
        using ItemWriter scratch = new();
        ExpressionMembers expressions = new()
        {
            KeyCondition = Utf8Text.Of(given.HasKeyConditionExpression, given.KeyConditionExpression),
            Filter = Utf8Text.Of(given.HasFilterExpression, given.FilterExpression),
            Projection = Utf8Text.Of(given.HasProjectionExpression, given.ProjectionExpression),
        };
        expressions.Read(given.ExpressionAttributeNames, given.ExpressionAttributeValues, scratch);
        Outcome<Substitutions?> substitutions = expressions.Substitutions(scratch);
        if ((expressions.CheckPresence(QueryWire.Expressions) ?? substitutions.Error) is { } invalid)
        {
            return invalid;
        }

        ExportFilter filter = new();
        ApiError? error = substitutions.Value is { } own
            ? Compile(compiler, expressions, own, TableSchemas.From(definition), filter)
            : null;
        return error is not null ? error
            : given.CalculateSize() + filter.CalculateSize() > Limits.ExportFilterBytesMax
                ? ApiErrors.ExportFilterTooLarge
            : filter;
    }

    private static ApiError? Compile(
        ExpressionCompiler compiler, ExpressionMembers expressions, Substitutions substitutions, TableSchema table,
        ExportFilter filter)
    {
        KeyAttributeSchema[] keys = [];
        if (expressions.KeyCondition is { } text)
        {
            Outcome<KeySelection> selection =
                compiler.CompileKeyCondition(text.Span, substitutions, table.PartitionKey, table.SortKey);
            if (selection.Error is not null)
            {
                return selection.Error;
            }

            byte[] prefix = KeyCodec.BasePrefix(table.Id, new AttributeView(selection.Value.PartitionKey));
            (byte[] low, byte[] high) = KeyCodec.SortRange(prefix, selection.Value.Sort, escapedPart: false);
            filter.LowKey = ByteString.CopyFrom(low.AsSpan(sizeof(uint)));
            filter.HighKey = ByteString.CopyFrom(high.AsSpan(sizeof(uint)));
            keys = table.SortKey is { } sortKey ? [table.PartitionKey, sortKey] : [table.PartitionKey];
        }

        Outcome<RangePlans> plans = RangePlans.Complete(compiler, expressions, substitutions, keys, onIndex: false);
        if (plans.Error is null)
        {
            (filter.Condition, filter.Projection) = (plans.Value.Filter, plans.Value.Projection);
        }

        return plans.Error;
    }
}
