using System.Globalization;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Transactions;

/// <summary>TransactGetItems: reads up to 100 items at a single point in time.</summary>
internal sealed class TransactGetItemsOperation(ItemContext context)
    : ItemOperation<TransactGetInput, TransactGetCall, TransactGetDone>("TransactGetItems", context)
{
    protected override ApiCodec<RequestBody, TransactGetInput, ResponseWriter, TransactGetDone> Json { get; } =
        new(TransactGetItemsWire.Read, TransactGetItemsWire.Write);

    private readonly TransactionSlots _places = new(context.Router);
    private readonly ItemSizes _sizes = new();

    public override bool IsRead => true;

    protected override IEnumerable<ItemUse> UsesOf(TransactGetCall call, RequestAccess access)
        => call.Items.Select(item => (item with { Capacity = call.Capacity }).Use());

    protected override ApiError? Admit(TransactGetCall call, RequestAccess access)
        => TransactionAdmission.Admit(Context.Router, access, call.Keys, isWrite: false, out Throttle?[]? throttles)
            ?? (throttles is null ? null : ApiErrors.TransactionCancelled(
                [.. call.Items.Zip(throttles, (item, throttle) => throttle is null
                    ? CancellationReason.None
                    : CancellationReason.Of(Context.Router.Charges(access, item.Table)
                        .Throttled(throttle, isWrite: false, item.Request.Key.Memory)))]));

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        TransactGetCall call, AnswerWriter<TTarget, TransactGetDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        if (Context.Router.CheckTransaction(call.Items.Select(static item => item.Table)) is { } unsupported)
        {
            return unsupported;
        }

        long expected = Math.Min(call.Items.Length * _sizes.Of(call.Items[0].Table.Id), Limits.TransactionBytesMax);
        if (!await access.TryReserveAsync(expected, expected, target))
        {
            return ApiErrors.LargeBodies;
        }

        Outcome<IReadOnlyList<GetResponse>> outcome = await Context.Items.TransactReadAsync(
            [.. call.Items.Select(static item => item.Request)], [.. call.Items.Select(static item => item.Hash)],
            token);
        if (outcome.Error is not null)
        {
            foreach (GetItemCall item in outcome.Error.Reasons is null ? [] : call.Items) // cancelled by a conflict
            {
                double cost = 2 * CapacityUnits.OfRead(0, consistent: true);
                Context.Router.Charges(access, item.Table).Charge(cost, isWrite: false);
                item.Part?.AddRead(cost, read: 0, returned: 0);
            }

            return TransactionAdmission.Explain(Context.Router, access, call.Keys, isWrite: false, outcome.Error);
        }

        if (Context.Router.Options.IsStrict
            && outcome.Value.Sum(static item => item.Size + item.UnbilledBytes) > Limits.TransactionBytesMax)
        {
            return ApiErrors.TransactionReadsTooMuch; // without the option, only each group checks its part
        }

        _sizes.Note(call.Items[0].Table.Id, outcome.Value.Sum(static item => item.Item.Length) / call.Items.Length);
        if (!outcome.Value.All(item => access.TryHold(item.Item.Span)))
        {
            return access.LackOfMemory;
        }

        List<TableUnits> units = [];
        for (int i = 0; i < call.Items.Length; i++)
        {
            ConsumedUnits own = new() { AreWrites = false };
            own.AddTable(2 * CapacityUnits.OfRead(outcome.Value[i].Size, consistent: true));
            TableUnits.Add(units, call.Items[i].TableName, call.Items[i].Table, own);
            Context.Router.Charges(access, call.Items[i].Table).Charge(own, isWrite: false);
            call.Items[i].Part?.AddRead(own.Total, outcome.Value[i]);
        }

        write(target, new TransactGetDone(call, outcome.Value, units));
        return null;
    }

    protected override Outcome<TransactGetCall> Check(
        ref TransactGetInput input, ItemWriter scratch, RequestAccess access)
    {
        Constraints constraints = default;
        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref constraints);
        TransactionSlots.CheckCount(input.Given, input.Items.Count, "TransactGetItem", ref constraints);
        for (int i = 0; i < input.Items.Count; i++)
        {
            string path = string.Create(CultureInfo.InvariantCulture, $"transactItems.{i + 1}.member.get");
            constraints.Required(input.Items[i].Given, path);
            constraints.Required(!input.Items[i].Given || input.Items[i].Input.Key.Given, path + ".key");
            if (input.Items[i].Given)
            {
                _places.CheckName(input.Items[i].Input.TableName, path + ".", ref constraints);
            }
        }

        if (constraints.Error is { } broken)
        {
            return broken;
        }

        GetItemCall[] calls = new GetItemCall[input.Items.Count];
        ApiError? missing = null;
        for (int i = 0; i < calls.Length; i++)
        {
            Outcome<GetItemCall> call = CheckGet(in input.Items[i].Input, scratch, access);
            if (call.Error is null)
            {
                calls[i] = call.Value;
            }
            else if (!TransactionSlots.DefersMissingTable(call.Error, ref missing))
            {
                return call.Error;
            }
        }

        ApiError? error = missing ?? AddKeys(input, calls, scratch)
            ?? TransactionSlots.Check(
                [.. calls.Select(static call => new ItemKey(call.Hash, call.Request.Key.ToByteArray()))]);
        return error is null ? new TransactGetCall(calls, capacity) : error;
    }

    /// <summary>An empty key makes the request invalid. Other keys that do not fit cancel the transaction.</summary>
    private static ApiError? AddKeys(TransactGetInput input, GetItemCall[] calls, ItemWriter scratch)
    {
        ApiError? cancelled = null;
        for (int i = 0; i < calls.Length; i++)
        {
            MapView key = input.Items[i].Input.Key.MapIn(scratch);
            if (KeyRules.CheckKey(calls[i].Table, key) is not { } error)
            {
                ItemKey place = ItemKey.Of(calls[i].Table, key);
                calls[i].Request.Key = UnsafeByteOperations.UnsafeWrap(place.StorageKey);
                calls[i] = calls[i] with { Hash = place.Hash };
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

    /// <summary>All but its key.</summary>
    private Outcome<GetItemCall> CheckGet(in GetItemInput input, ItemWriter scratch, RequestAccess access)
    {
        TableLookup table = Context.FindTable(access, ItemActions.GetItem, input.TableName);
        ApiError? error = table.NameError
            ?? StrictParameters.Check(Context.Router.Options, in input.Expressions, in input.Legacy, scratch)
            ?? input.Key.Error;
        if (error is not null)
        {
            return error;
        }

        Outcome<ByteString> projection =
            ProjectionPlan.Of(Context.Router.Expressions, in input.Expressions, default, scratch);
        if ((projection.Error ?? table.Missing) is { } wrong)
        {
            return wrong;
        }

        GetRequest request = new() { Target = ItemKey.TargetOf(table.Schema), Projection = projection.Value };
        ReadOnlyMemory<byte> name = input.TableName!.Value; // the table was found by it
        return new GetItemCall(name, table.Schema, 0, request, CapacityMode.None)
        {
            Part = access.AddPart(table.Schema, request),
        };
    }
}

/// <summary>A validated TransactGetItems: distinct items.</summary>
internal sealed record TransactGetCall(GetItemCall[] Items, CapacityMode Capacity)
{
    public (TableSchema Table, ByteString Key)[] Keys => [.. Items.Select(static one => (one.Table, one.Request.Key))];
}

/// <summary>A completed TransactGetItems.</summary>
internal readonly record struct TransactGetDone(
    TransactGetCall Call, IReadOnlyList<GetResponse> Items, List<TableUnits> Units);
