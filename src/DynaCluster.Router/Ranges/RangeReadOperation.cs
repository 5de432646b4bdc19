using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Routing.Items;

namespace DynaCluster.Router.Ranges;

/// <summary>A page of a Query or Scan that was read.</summary>
internal readonly record struct RangeReadDone(RangeReadCall Call, RangePage Page, ConsumedUnits Units);

/// <summary>Base class of Query and Scan: visits the groups in ring order until the page is full.</summary>
internal abstract class RangeReadOperation(string name, ItemContext context)
    : ItemOperation<RangeReadInput, RangeReadCall, RangeReadDone>(name, context)
{
    private readonly Func<ApiError> _ofVectorIndex = () => ApiErrors.VectorIndexNotReadable(name, isStatement: false);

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
    private protected Outcome<RangeSource> FindSource(in TableLookup table, in RangeReadInput input)
    {
        Outcome<RangeSource> found = RangeSource.Find(table.Entry, input.IndexName, _ofVectorIndex);
        if (found.Error is not null || !input.Consistent || found.Value.Global is null)
        {
            return found;
        }

        return (Context.Router.Options.IsStrict ? null : table.Entry.Definition.ConsistentIndexes) switch
        {
            { Phase: ConsistencyPhase.On } => found,
            { IsWanted: true } => ApiErrors.IndexesNotConsistentYet,
            _ => ApiErrors.ConsistentIndexRead,
        };
    }

    /// <summary>A start key uses all key attributes, because trying several would reveal hidden values.</summary>
    protected sealed override IEnumerable<ItemUse> UsesOf(RangeReadCall call, RequestAccess access)
        => !call.After.IsEmpty || (Context.Router.Options.IsStrict && call.Source.IsIndex)
            ? [call.Use(access.StatementKeys, withPageKey: false), call.Use(access.StatementKeys, withPageKey: true)]
            : [call.Use(access.StatementKeys, withPageKey: false)];

    protected sealed override ApiError? Admit(RangeReadCall call, RequestAccess access)
    {
        TableCharges charges = Context.Router.Charges(access, call.Table);
        uint index = call.Source.IndexId;
        if (call.ContinuesPage) // the statement has been admitted, and ends its page early instead of failing
        {
            return charges.Meter.FindExhausted(index, isWrite: false) is { } empty
                ? charges.Describe(empty, false)
                : null;
        }

        charges.Count(index);
        call.Throttle = charges.Meter.Admit(index, isWrite: false);
        return call.Throttle is { } throttle
            && Context.Router.Cache is null ? Throttled(call, charges, throttle) : null;
    }

    protected sealed override async ValueTask<ApiError?> ActAsync<TTarget>(
        RangeReadCall call, AnswerWriter<TTarget, RangeReadDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        if (!call.Filter.IsEmpty && SocketThreads.IsCurrent)
        {
            await Task.Yield(); // a filter can take long on large items
        }

        TableCharges charges = Context.Router.Charges(access, call.Table);
        access.HoldPlan(call.Filter.Length + call.Projection.Length);
        var page = new RangePage();
        for (ulong from = call.Hashes.Low; from <= call.Hashes.High;)
        {
            RangeRequest request = call.RequestTo(call.Hashes.Intersect(from, ulong.MaxValue), page);
            if (call.Throttle is { } limit
                && (Context.Items.Local.Narrow(from, request) is null || !Context.Router.IsFree(limit, from, request)))
            {
                return Throttled(call, charges, limit);
            }

            Outcome<RangePart> outcome = await Context.Items.ReadRangeAsync(from, request, token);
            if (outcome.Error is { } error)
            {
                call.Part?.Fail(error.Throttle is null ? error : null);
                return error.Throttle is { } throttle ? Throttled(call, charges, throttle) : error;
            }

            if (!access.TryHold(outcome.Value.Page.Items.Span))
            {
                return access.LackOfMemory;
            }

            if (page.Add(call, outcome.Value.Page) || outcome.Value.LastHash == ulong.MaxValue)
            {
                break;
            }

            from = outcome.Value.LastHash + 1;
        }

        bool isFree = call.IsFreeIfEmpty && page.Scanned == 0;
        ConsumedUnits units = isFree ? default : page.Units(call.Source, call.Consistent);
        charges.Charge(units, isWrite: false);
        call.Part?.AddRead(units.Total, page.Scanned, page.Count);
        charges.Save(
            isFree ? 0 : page.FullUnits(call.Source, call.Consistent).Total - units.Total, call.Source.IndexId);
        if (access.HasItemConditions && !page.LastKey.IsEmpty
            && access.Authorize(call.Use(access.StatementKeys, withPageKey: true)) is { } denial)
        {
            return denial;
        }

        charges.Meter.CountReturned(call.Source.IndexId, page.Count);
        await WriteAsync(new RangeReadDone(call, page, units), write, target);
        return null;
    }

    /// <summary>Encoding a long page takes milliseconds, in which this thread should serve point reads.</summary>
    private Task WriteAsync<TTarget>(RangeReadDone done, AnswerWriter<TTarget, RangeReadDone> write, TTarget target)
    {
        if (done.Page.ItemBytes > 2 * Limits.FirstPieceBytes)
        {
            return WriteLongAsync(done, write, target);
        }

        write(target, done);
        return Task.CompletedTask;
    }

    private Task<bool> WriteLongAsync<TTarget>(
        RangeReadDone done, AnswerWriter<TTarget, RangeReadDone> write, TTarget target)
        => Context.Router.LargeReads.RunAsync(done.Call.Table.Id, () =>
        {
            write(target, done);
            return true;
        });

    private ApiError Throttled(RangeReadCall call, TableCharges charges, Throttle throttle)
    {
        if (call.Keys is { } keys)
        {
            Context.Router.Capacity.Keys.Note(
                charges.Meter, call.Source.IndexId, keys.Low, isWhole: false, isThrottled: true);
        }

        ApiError error = charges.Throttled(throttle with { Index = call.Source.IndexId }, isWrite: false, key: default);
        call.Part?.Fail(error);
        return error;
    }
}
