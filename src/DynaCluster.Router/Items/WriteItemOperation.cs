using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Items;

/// <summary>A validated single-item write.</summary>
/// <param name="Request">The write request; its target group is not set yet.</param>
/// <param name="SizeAfter">The item's DynamoDB size after the write, as far as the router knows it; 0 if
/// unknown.</param>
internal readonly record struct WriteItemCall(
    TableSchema Table, ulong Hash, WriteRequest Request, CapacityMode Capacity, int SizeAfter)
{
    /// <summary>As the request has it: a name or an ARN, UTF-8. Valid until the request ends.</summary>
    public ReadOnlyMemory<byte> TableName { get; init; }

    /// <summary>The update came as the legacy parameter AttributeUpdates, which has its own error text.</summary>
    public bool HasAttributeUpdates { get; init; }

    /// <summary>Null if the request does not count for the access patterns.</summary>
    public RequestPart? Part { get; init; }

    public ItemUse Use() => ItemUse.OfWrites(ItemActions.Of(Request.Kind), Table, [Request], Capacity);
}

/// <summary>A completed single-item write.</summary>
internal readonly record struct WriteItemDone(WriteItemCall Call, WriteResponse Answer, ConsumedUnits Units);

/// <summary>Base class of PutItem, UpdateItem and DeleteItem.</summary>
internal abstract partial class WriteItemOperation(string name, ItemContext context)
    : ItemOperation<WriteItemInput, WriteItemCall, WriteItemDone>(name, context)
{
    private protected RouterOptions Options => Context.Router.Options;

    private protected abstract WriteKind Kind { get; }

    /// <summary>Path of the member that holds the item or key, as violated constraints show it.</summary>
    private protected virtual string ItemMember => "key";

    private protected virtual ExpressionKinds Expressions => ExpressionKinds.Condition;

    /// <summary>Members in the order in which the service lists what is wrong with all of them.</summary>
    private protected abstract string[] MemberOrder { get; }

    private protected abstract bool Returns(ReturnedImage image);

    /// <summary>Checks that need no table.</summary>
    /// <param name="size">DynamoDB bytes of the item as it will be, 0: not known.</param>
    private protected virtual ApiError? CheckItem(MapView item, out int size)
    {
        size = 0;
        return null;
    }

    private protected virtual ApiError? CheckKeys(TableSchema table, MapView item) => KeyRules.CheckKey(table, item);

    protected sealed override IEnumerable<ItemUse> UsesOf(WriteItemCall call, RequestAccess access) => [call.Use()];

    protected sealed override bool MustReturnItem(in WriteItemCall call)
        => call.Request is { Returned: not ReturnedImage.None } or { OldItemOnFailedCondition: true };

    protected sealed override ApiError? Admit(WriteItemCall call, RequestAccess access)
    {
        TableCharges charges = Context.Router.Charges(access, call.Table);
        charges.Count();
        ApiError? throttled = charges.AdmitWrite(call.Request);
        call.Part?.Fail(throttled);
        return throttled;
    }

    protected sealed override async ValueTask<ApiError?> ActAsync<TTarget>(
        WriteItemCall call, AnswerWriter<TTarget, WriteItemDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        if (!call.Request.Condition.IsEmpty && SocketThreads.IsCurrent)
        {
            await Task.Yield(); // the leader evaluates a costly condition on the caller's thread
        }

        Outcome<WriteResponse> outcome = await Context.Items.WriteAsync(call.Hash, call.Request, token);
        if (outcome.Error?.Type == "TransactionConflictException")
        {
            outcome = await Context.Items.WriteAgainAsync(call.Hash, call.Request, token);
        }

        TableCharges charges = Context.Router.Charges(access, call.Table);
        if (outcome.Error is { } error)
        {
            if (access.BuildsMessages && !access.TryHold(error.Item.Span))
            {
                return charges.Throttled(new Throttle(ThrottleCause.Overload), isWrite: true, call.Request.Key.Memory);
            }

            if (error.Type == "ConditionalCheckFailedException") // the only rejection that is charged
            {
                double cost = CapacityUnits.OfWrite(error.ItemBytes, call.SizeAfter);
                charges.Charge(cost, isWrite: true);
                call.Part?.AddWrite(cost, done: null);
                charges.Meter.CountFailedCondition();
            }

            error = call.HasAttributeUpdates && error.Code == ErrorCode.UpdateOperandType
                ? ApiErrors.UpdateTypeMismatch
                : error.Code == ErrorCode.NestedTooDeep
                    && UpdateSize.Of(call.Request.Update.Span).HasDeepValue ? ApiErrors.Violation(error)
                : charges.Explain(error, isWrite: true, call.Request.Key);
            call.Part?.Fail(error);
            return error;
        }

        ConsumedUnits units = WriteUnits.Of(outcome.Value);
        charges.Charge(outcome.Value.IsMirrored ? default : units, isWrite: true);
        call.Part?.AddWrite(units.Total, outcome.Value);
        access.TryHold(access.BuildsMessages ? outcome.Value.Attributes.Span : [], isOwed: true);
        write(target, new WriteItemDone(call, outcome.Value, units));
        return null;
    }

    protected sealed override Outcome<WriteItemCall> Check(
        ref WriteItemInput input, ItemWriter scratch, RequestAccess access)
    {
        Constraints constraints = default;
        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref constraints);
        constraints.Required(input.Item.Given, ItemMember);
        bool isUpdate = Kind == WriteKind.Update;
        var request = new WriteRequest
        {
            Kind = Kind,
            Returned = WireWords.ReturnValues(input.ReturnValues, isAlone: isUpdate, ref constraints),
            CollectionMetrics = WireWords.CollectionMetrics(input.ReturnItemCollectionMetrics, ref constraints),
            OldItemOnFailedCondition =
                WireWords.OldItemOnFailedCondition(input.ReturnValuesOnConditionCheckFailure, ref constraints),
        };
        input.Legacy.Constrain(ref constraints, isPut: Kind == WriteKind.Put);
        TableLookup table = Context.FindTable(access, ItemActions.Of(Kind), input.TableName, all: isUpdate);
        if (!input.Item.Given || input.DepthError is not null)
        {
            return ListAll(in input, request.Returned, ref constraints);
        }

        constraints.Required(input.TableName is not null, TableLookup.Member);
        ApiError? error = table.NameError
            ?? constraints.Error
            ?? input.Legacy.Check(in input.Expressions)
            ?? StrictParameters.Check(Context.Router.Options, in input.Expressions, in input.Legacy, scratch)
            ?? input.Expressions.CheckPresence(Expressions)
            ?? input.Item.Error;
        if (error is not null)
        {
            return ApiErrors.Violation(error);
        }

        MapView item = input.Item.MapIn(scratch);
        ApiError? sizeError = CheckItem(item, out int size);
        error = (Returns(request.Returned) ? null : ApiErrors.InvalidReturnValues)
            ?? Compile(in input, scratch, table, request);
        if (error is not null)
        {
            return ApiErrors.Violation(error);
        }

        access.HoldPlan(request.Update.Length + request.Condition.Length);

        // DynamoDB does not limit the size of an update that a PartiQL statement makes.
        error = table.Missing
            ?? (sizeError is null ? null : ApiErrors.Violation(sizeError))
            ?? CheckKeys(table.Schema, item)
            ?? (Options.IsStrict && access.Permit.Operation == Name ? CheckUpdateSize(request, item) : null);
        return error is null
            ? Complete(table.Schema, item, request, capacity, size) with
            {
                TableName = input.TableName!.Value, // the table was found by it
                HasAttributeUpdates = input.Legacy.HasUpdates,
                Part = access.AddPart(table.Schema, request),
            }
            : error;
    }

    /// <summary>By default, an update that is too large in itself is rejected only if its item would be, too.</summary>
    private ApiError? CheckUpdateSize(WriteRequest request, MapView key)
        => UpdateSize.Of(request.Update.Span) is { Bytes: > Limits.ItemBytesMax } size
            && (Options.IsStrict || size.StoredBytes + ItemSize.OfItem(key) > Limits.ItemBytesMax)
            ? ApiErrors.ItemToUpdateTooLarge()
            : null;

    /// <summary>A request without its item or key, or with a value that nests far too deep, the service reads in
    /// another way: it lists all members that are wrong, in an order of the operation's own and in its earlier
    /// words.</summary>
    private ApiError ListAll(in WriteItemInput input, ReturnedImage returned, ref Constraints constraints)
    {
        TableLookup.Constrain(input.TableName, all: true, ref constraints);
        if (constraints.ErrorIn(MemberOrder) is { } error)
        {
            return error with { Current = null };
        }

        return Returns(returned) ? input.DepthError! : ApiErrors.InvalidReturnValues; // without an item: not here
    }

    private ApiError? Compile(
        in WriteItemInput input, ItemWriter scratch, in TableLookup table, WriteRequest request)
    {
        ExpressionMembers expressions = input.Expressions;
        Outcome<Substitutions?> given = expressions.Substitutions(scratch);
        if (given.Error is not null || given.Value is not { } substitutions)
        {
            return given.Error ?? CompileLegacy(in input.Legacy, scratch, table, request);
        }

        if (expressions.Update is { } update)
        {
            Outcome<byte[]> plan = Context.Router.Expressions.CompileUpdate(
                update.Span, substitutions, table.SchemaOrNone);
            if (plan.Error is not null)
            {
                return plan.Error;
            }

            request.Update = UnsafeByteOperations.UnsafeWrap(plan.Value);
        }

        if (expressions.Condition is { } condition)
        {
            Outcome<byte[]> plan = Context.Router.Expressions.CompileCondition(condition.Span, substitutions);
            if (plan.Error is not null)
            {
                return plan.Error;
            }

            request.Condition = UnsafeByteOperations.UnsafeWrap(plan.Value);
        }

        return substitutions.CheckAllUsed();
    }

    private static ApiError? CompileLegacy(
        in LegacyMembers legacy, ItemWriter scratch, in TableLookup table, WriteRequest request)
    {
        Outcome<ByteString> update = legacy.Update(scratch, table.SchemaOrNone);
        Outcome<ByteString> condition = update.Error is { } error ? error : legacy.Condition(scratch);
        if (condition.Error is not null)
        {
            return condition.Error;
        }

        request.Update = update.Value;
        request.Condition = condition.Value;
        return null;
    }

    private WriteItemCall Complete(
        TableSchema table, MapView item, WriteRequest request, CapacityMode capacity, int size)
    {
        ItemKey key = ItemKey.Of(table, item);
        request.Target = ItemKey.TargetOf(table);
        request.Key = UnsafeByteOperations.UnsafeWrap(key.StorageKey);
        request.Item = UnsafeByteOperations.UnsafeWrap(item.Encoded.ToArray());
        request.Strict = Context.Router.Options.IsStrict;
        request.CollectionMetrics &= table.LocalIndexes.Count > 0;
        return new WriteItemCall(table, key.Hash, request, capacity, size);
    }
}
