using System.Globalization;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Transactions;

/// <summary>All validation of a TransactWriteItems that runs before any item is read.</summary>
internal sealed class TransactWriteChecks(ItemContext context)
{
    private const int TokenLengthMax = 36;

    private readonly PutItemOperation _put = new(context);
    private readonly UpdateItemOperation _update = new(context);
    private readonly DeleteItemOperation _delete = new(context);
    private readonly ConditionCheckAction _check = new(context);
    private readonly TransactionSlots _places = new(context.Router);

    public Outcome<TransactWriteCall> Check(TransactWriteInput input, ItemWriter scratch, RequestAccess access)
    {
        Constraints constraints = default;
        if (input.Actions.Exists(static action => action.Count == 0))
        {
            constraints.Violated(
                "", "transactItems", "TransactWriteRequest should contain Delete or Put or Update or ConditionCheck");
        }

        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref constraints);
        bool metrics = WireWords.CollectionMetrics(input.ReturnItemCollectionMetrics, ref constraints);
        CheckToken(input.ClientRequestToken, ref constraints);

        TransactionSlots.CheckCount(input.Given, input.Actions.Count, "TransactWriteItem", ref constraints);
        WriteRequest[] requests = [.. input.Actions.Select((action, i) => Ask(action, i, metrics, ref constraints))];
        if (constraints.Error is { } broken)
        {
            return broken;
        }

        WriteItemCall[] calls = new WriteItemCall[requests.Length];
        ApiError? missing = null;
        for (int i = 0; i < calls.Length; i++)
        {
            TransactAction action = input.Actions[i];
            if (action.Count != 1)
            {
                return ApiErrors.TransactionActionAmbiguous;
            }

            Outcome<WriteItemCall> call = Of(action.Kind).CheckAction(in action.Input, scratch, requests[i], access);
            if (call.Error is null)
            {
                calls[i] = call.Value;
            }
            else if (!TransactionSlots.DefersMissingTable(call.Error, ref missing))
            {
                return call.Error;
            }
        }

        ApiError? error = missing ?? Complete(input, calls, scratch)
            ?? TransactionSlots.Check([.. calls.Select(PlaceOf)])
            ?? CheckSize(calls);
        return error is null
            ? new TransactWriteCall(calls, ToRequest(input, calls, scratch, capacity, metrics), capacity, metrics)
            : error;
    }

    /// <summary>In the current wording, a token that is too long hides all other violations.</summary>
    private static void CheckToken(ReadOnlyMemory<byte>? token, ref Constraints constraints)
    {
        string? text = token is { } given ? Encoding.UTF8.GetString(given.Span) : null;
        if (text?.Length > TokenLengthMax)
        {
            string constraint = $"Member must have length less than or equal to {TokenLengthMax}";
            constraints.Violated(
                text, "clientRequestToken", constraint,
                ApiErrors.Constraints([$"Value at 'ClientRequestToken' failed to satisfy constraint: {constraint}"])
                    .Message,
                isAlone: true);
        }

        constraints.Length(text?.Length ?? 1, 1, int.MaxValue, "", "clientRequestToken");
    }

    /// <summary>What every action asks for; adds the members that it lacks.</summary>
    private WriteRequest Ask(TransactAction action, int index, bool metrics, ref Constraints constraints)
    {
        if (action.Count == 1)
        {
            string path = string.Create(
                CultureInfo.InvariantCulture, $"transactItems.{index + 1}.member.{action.Member}.");
            constraints.Required(action.Input.Item.Given, path + (action.Kind == WriteKind.Put ? "item" : "key"));
            _places.CheckName(action.Input.TableName, path, ref constraints);
            constraints.Required(
                action.Kind != WriteKind.Update || action.Input.Expressions.Update is not null,
                path + "updateExpression");
            constraints.Required(
                action.Kind != WriteKind.Check || action.Input.Expressions.Condition is not null,
                path + "conditionExpression");
        }

        return new WriteRequest
        {
            CollectionMetrics = metrics && action.Kind != WriteKind.Check,
            OldItemOnFailedCondition = WireWords.OldItemOnFailedCondition(
                action.Input.ReturnValuesOnConditionCheckFailure, ref constraints),
        };
    }

    /// <summary>An empty key makes the request invalid. Other keys that do not fit cancel the transaction.</summary>
    private ApiError? Complete(TransactWriteInput input, WriteItemCall[] calls, ItemWriter scratch)
    {
        ApiError? cancelled = null;
        for (int i = 0; i < calls.Length; i++)
        {
            TransactAction action = input.Actions[i];
            Outcome<WriteItemCall> whole = Of(action.Kind).CompleteAction(in calls[i], in action.Input, scratch);
            if (whole.Error is not { } error)
            {
                calls[i] = whole.Value;
            }
            else if (error.Code == ErrorCode.EmptyKey)
            {
                return error;
            }
            else
            {
                cancelled ??= TransactionSlots.Cancelled(calls.Length, i, error);
            }
        }

        return cancelled;
    }

    private static ApiError? CheckSize(WriteItemCall[] calls)
        => calls.Sum(static call => (long)ItemSize.OfItem(new MapView(call.Request.Item.Span))
            + call.Request.Update.Length) is > Limits.TransactionBytesMax and var bytes
            ? ApiErrors.TransactionTooLarge(bytes)
            : null;

    private TransactRequest ToRequest(
        TransactWriteInput input, WriteItemCall[] calls, ItemWriter scratch, CapacityMode capacity, bool metrics)
    {
        RequestDigest digest = new();
        foreach (TransactAction action in input.Actions)
        {
            digest.Add([(byte)action.Kind]);
            digest.Add(action.Input.TableName!.Value.Span); // required above
            digest.Add(action.Input.Item.MapIn(scratch).Encoded);
            action.Input.Expressions.AddTo(digest, scratch);
        }

        if (context.Router.Options.IsStrict && (capacity != CapacityMode.None || metrics))
        {
            digest.Add([(byte)capacity, metrics ? (byte)1 : (byte)0]);
        }

        return new TransactRequest
        {
            Token = input.ClientRequestToken is { } token
                ? ByteString.CopyFrom(context.Router.LastReset is { } reset
                    ? [.. token.Span, byte.MaxValue, .. BitConverter.GetBytes(reset.Number)] // no UTF-8 text has 0xFF
                    : token.Span)
                : _places.NewToken(),
            Digest = UnsafeByteOperations.UnsafeWrap(digest.Finish()),
            Actions = { calls.Select(static call => call.Request) },
        };
    }

    private static ItemKey PlaceOf(WriteItemCall call) => new(call.Hash, call.Request.Key.ToByteArray());

    private WriteItemOperation Of(WriteKind kind) => kind switch
    {
        WriteKind.Put => _put,
        WriteKind.Update => _update,
        WriteKind.Delete => _delete,
        _ => _check,
    };
}
