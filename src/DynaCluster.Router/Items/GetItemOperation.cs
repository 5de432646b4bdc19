using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Items;

/// <summary>A validated GetItem.</summary>
/// <param name="TableName">The table name or ARN from the request, in UTF-8. Valid until the request ends.</param>
internal readonly record struct GetItemCall(
    ReadOnlyMemory<byte> TableName, TableSchema Table, ulong Hash, GetRequest Request, CapacityMode Capacity)
{
    /// <summary>Null if the request does not count for the access patterns.</summary>
    public RequestPart? Part { get; init; }

    public ItemUse Use()
        => ItemUse.OfReads(ItemActions.GetItem, Table, [Request.Key.Memory], Request.Projection, Capacity);
}

/// <summary>A completed GetItem. The item's memory is only borrowed while the response is written.</summary>
internal readonly record struct GetItemDone(GetItemCall Call, GetResponse Answer, ConsumedUnits Units);

/// <summary>GetItem: reads one item by key.</summary>
internal sealed class GetItemOperation(ItemContext context)
    : ItemOperation<GetItemInput, GetItemCall, GetItemDone>("GetItem", context)
{
    protected override ApiCodec<RequestBody, GetItemInput, ResponseWriter, GetItemDone> Json { get; } =
        new(GetItemWire.Read, GetItemWire.Write);

    public override bool IsRead => true;

    protected override IEnumerable<ItemUse> UsesOf(GetItemCall call, RequestAccess access) => [call.Use()];

    protected override ApiError? Admit(GetItemCall call, RequestAccess access)
    {
        TableCharges charges = Context.Router.Charges(access, call.Table);
        charges.Count();
        return charges.AdmitRead(call.Hash, call.Request);
    }

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        GetItemCall call, AnswerWriter<TTarget, GetItemDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        Outcome<GetResponse> outcome = await Context.Items.GetAsync(call.Hash, call.Request, token);
        TableCharges charges = Context.Router.Charges(access, call.Table);
        if (outcome.Error is { } error)
        {
            return charges.Explain(error, isWrite: false, call.Request.Key);
        }

        using GetResponse answer = outcome.Value;
        if (access.BuildsMessages && !access.TryHold(answer.Item.Span))
        {
            return ApiErrors.LargeBodies;
        }

        ConsumedUnits units = default;
        double cost = CapacityUnits.OfRead(answer.Size, call.Request.Consistent);
        units.AddTable(answer.IsCached ? 0 : cost);
        charges.Charge(units.Table, isWrite: false);
        call.Part?.AddRead(units.Table, answer);
        charges.Save(cost - units.Table);
        write(target, new GetItemDone(call, answer, units));
        return null;
    }

    protected override Outcome<GetItemCall> Check(ref GetItemInput input, ItemWriter scratch, RequestAccess access)
    {
        Constraints constraints = default;
        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref constraints);
        constraints.Required(input.TableName is not null, TableLookup.Member);
        constraints.Required(input.Key.Given, "key");
        input.Legacy.ConstrainNames(ref constraints);
        TableLookup table = Context.FindTable(access, ItemActions.GetItem, input.TableName);
        ApiError? error = table.NameError
            ?? constraints.Error
            ?? input.Legacy.Check(in input.Expressions)
            ?? StrictParameters.Check(Context.Router.Options, in input.Expressions, in input.Legacy, scratch)
            ?? input.Expressions.CheckPresence(GetItemWire.Expressions)
            ?? input.Key.Error;
        if (error is not null)
        {
            return error;
        }

        Outcome<ByteString> projection =
            ProjectionPlan.Of(Context.Router.Expressions, in input.Expressions, in input.Legacy, scratch);
        error = projection.Error ?? table.Missing;
        if (error is not null)
        {
            return error;
        }

        TableSchema schema = table.Schema;
        MapView key = input.Key.MapIn(scratch);
        error = KeyRules.CheckKey(schema, key);
        if (error is not null)
        {
            return error;
        }

        ItemKey itemKey = ItemKey.Of(schema, key);
        var request = new GetRequest
        {
            Target = ItemKey.TargetOf(schema),
            Key = UnsafeByteOperations.UnsafeWrap(itemKey.StorageKey),
            Consistent = input.Consistent,
            Projection = projection.Value,
        };
        return new GetItemCall(input.TableName!.Value, schema, itemKey.Hash, request, capacity) // the table was found
        {
            Part = access.AddPart(schema, request),
        };
    }
}
