using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Transactions;

/// <summary>TransactWriteItems: applies up to 100 writes and condition checks atomically.</summary>
internal sealed class TransactWriteItemsOperation(ItemContext context)
    : ItemOperation<TransactWriteInput, TransactWriteCall, TransactWriteDone>("TransactWriteItems", context)
{
    protected override ApiCodec<RequestBody, TransactWriteInput, ResponseWriter, TransactWriteDone> Json { get; } =
        new(TransactWriteItemsWire.Read, TransactWriteItemsWire.Write);

    private readonly TransactWriteChecks _checks = new(context);
    private readonly AnsweredTokens _answered = new(context.Router.Time);

    protected override Outcome<TransactWriteCall> Check(
        ref TransactWriteInput input, ItemWriter scratch, RequestAccess access)
        => _checks.Check(input, scratch, access);

    protected override IEnumerable<ItemUse> UsesOf(TransactWriteCall call, RequestAccess access)
        => call.Actions.Select(action => (action with { Capacity = call.Capacity }).Use());

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        TransactWriteCall call, AnswerWriter<TTarget, TransactWriteDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        if (_answered.IsTaken(call.Request.Token, call.Request.Digest))
        {
            return ApiErrors.TokenMismatch;
        }

        Outcome<TransactResponse> outcome = await Context.Transactions.WriteAsync(
            call.Request, [.. call.Actions.Select(static action => action.Hash)], token);
        if (outcome.Error is not null)
        {
            return outcome.Error;
        }

        TransactResponse answer = outcome.Value;
        switch (answer.Verdict)
        {
            case TransactVerdict.Mismatch:
                return ApiErrors.TokenMismatch;
            case TransactVerdict.Refused:
                return answer.Actions.Select(static action => action.Error?.Message ?? "")
                    .FirstOrDefault(ApiErrors.IsEmptyKey) is { } emptyKey // an update stores one in an index key
                    ? ApiErrors.Validation(emptyKey)
                    : ApiErrors.TransactionCancelled([.. answer.Actions.Select(ReasonOf)]);
            default:
                _answered.Add(call.Request.Token, call.Request.Digest);
                write(target, new TransactWriteDone(call, answer, Count(call, answer, access)));
                return null;
        }
    }

    private static CancellationReason ReasonOf(WriteResponse answer)
        => answer.Error is { } error
            ? CancellationReason.Of(new ApiError(error.Type, 400, error.Message) { Item = error.Item.Memory })
            : CancellationReason.None;

    /// <summary>A transaction costs twice what its writes cost alone, but for their indexes; a repetition reads.
    /// </summary>
    private static List<TableUnits> Count(TransactWriteCall call, TransactResponse answer, RequestAccess access)
    {
        bool isRepeated = answer.Verdict == TransactVerdict.Repeated;
        List<TableUnits> all = [];
        for (int i = 0; i < call.Actions.Length; i++)
        {
            WriteResponse action = answer.Actions[i];
            ConsumedUnits units = new() { AreWrites = !isRepeated };
            if (isRepeated)
            {
                units.AddTable(2 * CapacityUnits.OfRead(action.SizeAfter, consistent: true));
            }
            else
            {
                ConsumedUnits alone = WriteUnits.Of(action);
                units.Add(alone);
                units.AddTable(alone.Table);
            }

            TableUnits.Add(all, call.Actions[i].TableName, call.Actions[i].Table, units);
            access.Charge(call.Actions[i].Table, units.Total, isWrite: !isRepeated);
        }

        return all;
    }
}
