using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Batches;

/// <summary>
/// BatchWriteItem: runs up to 25 puts and deletes concurrently, each atomic on its own, and returns the unprocessed
/// ones.
/// </summary>
internal sealed class BatchWriteItemOperation(ItemContext context)
    : ItemOperation<BatchWriteInput, BatchWriteCall, BatchWriteDone>("BatchWriteItem", context)
{
    /// <summary>The item bytes of one BatchWriteItem that are in flight at a time.</summary>
    private const int BatchWriteAheadBytes = 2 * 1024 * 1024;

    protected override ApiCodec<RequestBody, BatchWriteInput, ResponseWriter, BatchWriteDone> Json { get; } =
        new(BatchWriteItemWire.Read, BatchWriteItemWire.Write);

    private readonly BatchWriteChecks _checks = new(context);

    protected override Outcome<BatchWriteCall> Check(
        ref BatchWriteInput input, ItemWriter scratch, RequestAccess access)
        => _checks.Check(input, scratch, access);

    protected override IEnumerable<ItemUse> UsesOf(BatchWriteCall call, RequestAccess access)
        => call.Tables.Select(table => ItemUse.OfWrites(
            ItemActions.BatchWriteItem, table.Schema, [.. table.Writes.Select(static one => one.Request)],
            call.Capacity));

    protected override ApiError? Admit(BatchWriteCall call, RequestAccess access)
    {
        foreach (BatchWriteTable table in call.Tables)
        {
            TableCharges charges = Context.Router.Charges(access, table.Schema);
            charges.Count();
            double pending = 0;
            for (int i = 0; i < table.Writes.Length; i++)
            {
                WriteRequest write = table.Writes[i].Request;
                table.Throttled[i] = charges.AdmitWrite(write, pending);
                pending += table.Throttled[i] is null && charges.Meter.Mode != ThroughputMode.Off
                    ? CapacityUnits.OfWrite(0, ItemSize.OfItem(new MapView(write.Item.Span)))
                    : 0;
            }
        }

        return null;
    }

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        BatchWriteCall call, AnswerWriter<TTarget, BatchWriteDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        Outcome<BatchWriteResult> result = Sort(call, await WriteAsync(call, token), access);
        if (result.Error is { } error)
        {
            return error;
        }

        write(target, new BatchWriteDone(call, result.Value));
        return null;
    }

    /// <summary>All at once, but for large items: what one batch has on its way leaves room for other writes.</summary>
    private async Task<Outcome<WriteResponse>[]> WriteAsync(BatchWriteCall call, CancellationToken token)
    {
        var writes = new Task<Outcome<WriteResponse>>[call.WriteCount];
        int next = 0;
        int bytes = 0;
        foreach (BatchWriteTable table in call.Tables)
        {
            foreach (((ItemKey key, WriteRequest request), ApiError? throttled) in table.Writes.Zip(table.Throttled))
            {
                if (throttled is not null)
                {
                    writes[next++] = Task.FromResult<Outcome<WriteResponse>>(throttled);
                    continue;
                }

                if (bytes > 0 && bytes + request.Item.Length > BatchWriteAheadBytes)
                {
                    await Task.WhenAll(writes.AsSpan(0, next));
                    bytes = 0;
                }

                bytes += request.Item.Length;
                writes[next++] = Context.Items.WriteAsync(key.Hash, request, token).AsTask();
            }
        }

        return await Task.WhenAll(writes);
    }

    // An unknown outcome of one write is the outcome of all: the caller must not take any of them for done.
    private Outcome<BatchWriteResult> Sort(BatchWriteCall call, Outcome<WriteResponse>[] outcomes, RequestAccess access)
    {
        var answers = new WriteResponse?[call.Tables.Count][];
        var units = new ConsumedUnits[call.Tables.Count];
        (int next, int processed, ApiError? throttled, ApiError? failure) = (0, 0, null, null);
        for (int i = 0; i < answers.Length; i++)
        {
            TableCharges charges = Context.Router.Charges(access, call.Tables[i].Schema);
            answers[i] = new WriteResponse?[call.Tables[i].Writes.Length];
            ConsumedUnits charged = default;
            for (int w = 0; w < answers[i].Length; w++)
            {
                Outcome<WriteResponse> outcome = outcomes[next++];
                if (outcome.Error is null)
                {
                    processed++;
                    answers[i][w] = outcome.Value;
                    ConsumedUnits consumed = WriteUnits.Of(outcome.Value);
                    units[i].Add(consumed);
                    charged.Add(outcome.Value.IsMirrored ? default : consumed);
                    call.Tables[i].Part?.AddWrite(consumed.Total, outcome.Value);
                    continue;
                }

                ApiError error = charges.Explain(outcome.Error, isWrite: true, call.Tables[i].Writes[w].Request.Key);
                call.Tables[i].Part?.Fail(error);
                throttled ??= error.Throttle is null ? null : error;
                failure ??= BatchOutcome.IsUnprocessed(error) ? null : error;
            }

            charges.Charge(charged, isWrite: true); // what has been written is charged even if the request fails
        }

        return failure is not null ? failure
            : processed > 0 ? new BatchWriteResult(answers, units)
            : Array.Find(outcomes, static one => one.Error?.Code is ErrorCode.IndexGroupDown or ErrorCode.DiskLow).Error
                is { } down ? down
            : BatchOutcome.NothingProcessed(throttled, Context.Router.Charges(access, call.Tables[0].Schema), true);
    }
}
