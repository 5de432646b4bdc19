using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Ranges;

/// <summary>A page of a Query or Scan that was read.</summary>
internal readonly record struct RangeReadDone(RangeReadCall Call, RangePage Page, ConsumedUnits Units);

/// <summary>Base class of Query and Scan: visits the groups in ring order until the page is full.</summary>
internal abstract class RangeReadOperation(string name, ItemContext context)
    : ItemOperation<RangeReadInput, RangeReadCall, RangeReadDone>(name, context)
{
    public sealed override bool IsRead => true;

    /// <summary>Adds the violations of what both operations have.</summary>
    private protected static CapacityMode CheckShared(
        in RangeReadInput input, ref Constraints constraints, out RangeSelect select)
    {
        select = WireWords.Select(input.Select, ref constraints);
        if (input.IndexName is { } index)
        {
            constraints.Length(index.Length, TableNames.LengthMin, TableNames.LengthMax, index, "indexName");
            constraints.NamePattern(index, "indexName");
        }

        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref constraints);
        constraints.Required(input.TableName is not null, TableLookup.Member);
        return capacity;
    }

    /// <summary>The table or index that is read, of a table that is there.</summary>
    private protected static Outcome<RangeSource> FindSource(in TableLookup table, in RangeReadInput input)
    {
        Outcome<RangeSource> found = RangeSource.Find(table.Entry, input.IndexName);
        return found.Error is null && input.Consistent && found.Value.Global is not null
            ? ApiErrors.ConsistentIndexRead
            : found;
    }

    protected sealed override IEnumerable<ItemUse> UsesOf(RangeReadCall call, RequestAccess access)
        => [call.Use(access.StatementKeys)];

    protected sealed override async ValueTask<ApiError?> ActAsync<TTarget>(
        RangeReadCall call, AnswerWriter<TTarget, RangeReadDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        if (Context.Router.Partitions.Map is not { } map)
        {
            return ApiErrors.NotApplied;
        }

        var page = new RangePage();
        for (int position = map.PositionOf(call.Hashes.Low); position < map.Count; position++)
        {
            (uint group, ulong low, ulong high) = map.At(position);
            if (low > call.Hashes.High)
            {
                break;
            }

            RangeRequest request = call.RequestTo(group, call.Hashes.Intersect(low, high), page);
            Outcome<RangeResponse> outcome = await Context.Router.Partitions.AskAsync(request, token);
            if (outcome.Error is { } error)
            {
                return error;
            }

            if (page.Add(call, outcome.Value))
            {
                break;
            }
        }

        ConsumedUnits units = page.Units(call.Source, call.Consistent);
        access.Charge(call.Table, units.Total, isWrite: false);
        write(target, new RangeReadDone(call, page, units));
        return null;
    }
}
