using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Requests;
using DynaCluster.Routing;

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

    /// <summary>A throttled transaction is still sent, with actions that fail at once. Only its group knows whether
    /// the token belongs to a transaction that has been committed, which must not be reported as cancelled.</summary>
    protected override ApiError? Admit(TransactWriteCall call, RequestAccess access)
    {
        ApiError? error =
            TransactionAdmission.Admit(Context.Router, access, call.Keys, isWrite: true, out Throttle?[]? throttles);
        call.Throttles = throttles;
        foreach (WriteItemCall action in call.Actions)
        {
            action.Request.IsThrottled = throttles is not null;
            Context.Router.Charges(access, action.Table).Meter.AddExhaustedIndexes(action.Request);
        }

        return error;
    }

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        TransactWriteCall call, AnswerWriter<TTarget, TransactWriteDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        if ((Context.Router.CheckTransaction(call.Actions.Select(static action => action.Table))
            ?? (_answered.IsTaken(call.Request.Token, call.Request.Digest) ? ApiErrors.TokenMismatch : null)) is { } no)
        {
            return no;
        }

        Outcome<TransactResponse> outcome = await Context.Items.TransactAsync(
            call.Request, [.. call.Actions.Select(static action => action.Hash)], token);
        if (outcome.Error is not null)
        {
            return TransactionAdmission.Explain(Context.Router, access, call.Keys, isWrite: true, outcome.Error);
        }

        TransactResponse answer = outcome.Value;
        switch (answer.Verdict)
        {
            case TransactVerdict.Mismatch:
                return ApiErrors.TokenMismatch;
            case TransactVerdict.Refused:
                return answer.Actions.Select(static action => action.Error).FirstOrDefault(IsEmptyKey) is { } emptyKey
                    ? ApiErrors.Validation(emptyKey.Message)
                    : Cancel(call, answer, access);
            default:
                _answered.Add(call.Request.Token, call.Request.Digest);
                write(target, new TransactWriteDone(call, answer, Count(call, answer, access)));
                return null;
        }
    }

    /// <summary>Only the group can find that an update would store an empty value in an index key.</summary>
    private static bool IsEmptyKey(RequestError? error) => error?.Code == (uint)ErrorCode.EmptyKey;

    /// <summary>A cancelled transaction costs as much as its items would have, unless it was throttled.</summary>
    private ApiError Cancel(TransactWriteCall call, TransactResponse answer, RequestAccess access)
    {
        Throttle?[] throttles = call.Throttles
            ?? [.. answer.Actions.Select(
                static one => one.Error is { } error ? PartitionClient.ThrottleOf(error) : null)];
        bool isThrottled = throttles.Any(static one => one is not null);
        CancellationReason[] reasons = new CancellationReason[call.Actions.Length];
        for (int i = 0; i < reasons.Length; i++)
        {
            (WriteItemCall action, WriteResponse result) = (call.Actions[i], answer.Actions[i]);
            TableCharges charges = Context.Router.Charges(access, action.Table);
            reasons[i] = throttles[i] is { } throttle
                ? CancellationReason.Of(charges.Throttled(throttle, isWrite: true, action.Request.Key.Memory))
                : result.Error is { } error && call.Throttles is null
                    ? CancellationReason.Of(new ApiError(error.Type, 400, error.Message) { Item = error.Item.Memory })
                    : CancellationReason.None;
            if (!isThrottled)
            {
                long after = Math.Max(result.SizeAfter, action.SizeAfter);
                double cost = 2 * CapacityUnits.OfWrite(result.SizeBefore, after);
                charges.Charge(cost, isWrite: true);
                action.Part?.AddWrite(cost, done: null);
            }

            if (reasons[i].Code == "ConditionalCheckFailed")
            {
                charges.Meter.CountFailedCondition();
            }
        }

        return ApiErrors.TransactionCancelled(reasons);
    }

    /// <summary>A transaction costs twice what its writes cost alone, but for their indexes; a repetition reads.
    /// </summary>
    private List<TableUnits> Count(TransactWriteCall call, TransactResponse answer, RequestAccess access)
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
                call.Actions[i].Part?.AddRead(units.Total, read: 0, returned: 0);
            }
            else
            {
                ConsumedUnits alone = WriteUnits.Of(action);
                units.Add(alone);
                units.AddTable(alone.Table);
                call.Actions[i].Part?.AddWrite(units.Total, action);
            }

            TableUnits.Add(all, call.Actions[i].TableName, call.Actions[i].Table, units);
            TableCharges charges = Context.Router.Charges(access, call.Actions[i].Table);
            if (action.IsMirrored)
            {
                charges.Charge(WriteUnits.Of(action).Table, isWrite: true); // the rest is charged on arrival
            }
            else
            {
                charges.Charge(units, isWrite: !isRepeated);
            }
        }

        return all;
    }
}
