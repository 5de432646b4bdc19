using DynaCluster.Model;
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

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        BatchWriteCall call, AnswerWriter<TTarget, BatchWriteDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        Outcome<BatchWriteResult> result = Sort(call, await WriteAsync(call, token));
        if (result.Error is { } error)
        {
            return error;
        }

        for (int i = 0; i < call.Tables.Count; i++)
        {
            access.Charge(call.Tables[i].Schema, result.Value.Units[i].Total, isWrite: true);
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
            foreach ((ItemKey key, WriteRequest request) in table.Writes)
            {
                if (bytes > 0 && bytes + request.Item.Length > Limits.BatchWriteAheadBytes)
                {
                    await Task.WhenAll(writes.AsSpan(0, next));
                    bytes = 0;
                }

                bytes += request.Item.Length;
                writes[next++] = Context.Router.Partitions.AskAsync(key.Hash, request, token).AsTask();
            }
        }

        return await Task.WhenAll(writes);
    }

    // An unknown outcome of one write is the outcome of all: the caller must not take any of them for done.
    private static Outcome<BatchWriteResult> Sort(BatchWriteCall call, Outcome<WriteResponse>[] outcomes)
    {
        var answers = new WriteResponse?[call.Tables.Count][];
        var units = new ConsumedUnits[call.Tables.Count];
        int next = 0;
        int processed = 0;
        for (int i = 0; i < answers.Length; i++)
        {
            answers[i] = new WriteResponse?[call.Tables[i].Writes.Length];
            for (int w = 0; w < answers[i].Length; w++)
            {
                Outcome<WriteResponse> outcome = outcomes[next++];
                if (outcome.Error is null)
                {
                    processed++;
                    answers[i][w] = outcome.Value;
                    units[i].Add(WriteUnits.Of(outcome.Value));
                }
                else if (!BatchOutcome.IsUnprocessed(outcome.Error))
                {
                    return outcome.Error;
                }
            }
        }

        return processed == 0 ? ApiErrors.WriteThrottled() : new BatchWriteResult(answers, units);
    }
}
