using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Batches;

/// <summary>BatchGetItem: reads up to 100 items by key, independently and concurrently.</summary>
internal sealed class BatchGetItemOperation(ItemContext context)
    : ItemOperation<BatchGetInput, BatchGetCall, BatchGetDone>("BatchGetItem", context)
{
    private const int BatchGetBytesMax = 16 * 1024 * 1024;

    protected override ApiCodec<RequestBody, BatchGetInput, ResponseWriter, BatchGetDone> Json { get; } =
        new(BatchGetItemWire.Read, BatchGetItemWire.Write);

    private readonly ItemSizes _sizes = new();

    public override bool IsRead => true;

    protected override IEnumerable<ItemUse> UsesOf(BatchGetCall call, RequestAccess access)
        => call.Tables.Select(table => ItemUse.OfReads(
            ItemActions.BatchGetItem, table.Schema,
            table.Keys.Select(static key => (ReadOnlyMemory<byte>)key.StorageKey),
            table.Projection, call.Capacity));

    protected override ApiError? Admit(BatchGetCall call, RequestAccess access)
    {
        foreach (BatchGetTable table in call.Tables)
        {
            TableCharges charges = Context.Router.Charges(access, table.Schema);
            charges.Count();
            for (int i = 0, admitted = 0; i < table.Keys.Length; i++)
            {
                // The sizes are not known yet, so each item is assumed to be small.
                table.Throttled[i] = charges.AdmitRead(
                    table.Keys[i].Hash, table.Requests[i], admitted * CapacityUnits.Share(table.Input.Consistent));
                admitted += table.Throttled[i] is null ? 1 : 0;
            }
        }

        return null;
    }

    protected override async ValueTask<ApiError?> ActAsync<TTarget>(
        BatchGetCall call, AnswerWriter<TTarget, BatchGetDone> write, TTarget target, RequestAccess access,
        CancellationToken token)
    {
        long needed = 0;
        foreach (BatchGetTable table in call.Tables)
        {
            needed += (long)table.Keys.Length * _sizes.Of(table.Schema.Id);
        }

        if (!await access.TryReserveAsync(needed, Math.Min(needed, BatchGetBytesMax), target))
        {
            return ApiErrors.LargeBodies;
        }

        var reads = new Task<Outcome<GetResponse>>[call.KeyCount];
        int next = 0;
        foreach (BatchGetTable table in call.Tables)
        {
            for (int i = 0; i < table.Keys.Length; i++)
            {
                ItemKey key = table.Keys[i];
                reads[next++] = table.Throttled[i] is { } throttled
                    ? Task.FromResult<Outcome<GetResponse>>(throttled)
                    : ReadAsync(key.Hash, table.Requests[i], access, token);
            }
        }

        Outcome<GetResponse>[] outcomes = await Task.WhenAll(reads);
        Outcome<BatchGetDone> done = Sort(call, outcomes, access);
        if (done.Error is { } error)
        {
            return error;
        }

        write(target, done.Value);
        NoteSizes(call, outcomes);
        for (int i = 0; i < call.Tables.Count; i++)
        {
            TableCharges charges = Context.Router.Charges(access, call.Tables[i].Schema);
            ConsumedUnits units = done.Value.UnitsOf(i);
            int found = done.Value.Answers[i].Count(static answer => answer?.Size > 0);
            charges.Charge(units, isWrite: false);
            call.Tables[i].Part?.AddRead(units.Total, found, found);
            charges.Save(done.Value.UnitsOf(i, ofHits: true).Table);
        }

        return null;
    }

    /// <summary>An item that is larger than expected, and finds no memory, stays unprocessed.</summary>
    private async Task<Outcome<GetResponse>> ReadAsync(
        ulong hash, GetRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<GetResponse> outcome = await Context.Items.GetAsync(hash, request, token);
        if (outcome.Error is not null || access.TryHold(outcome.Value.Item.Span))
        {
            return outcome;
        }

        _sizes.Note(request.Target.Table, outcome.Value.Item.Length);
        outcome.Value.Dispose();
        return ApiErrors.LargeBodies;
    }

    /// <summary>Also gives the items' memory back: they are in the answer.</summary>
    private void NoteSizes(BatchGetCall call, Outcome<GetResponse>[] outcomes)
    {
        int next = 0;
        foreach (BatchGetTable table in call.Tables)
        {
            long bytes = 0;
            foreach (ItemKey _ in table.Keys)
            {
                Outcome<GetResponse> outcome = outcomes[next++];
                if (outcome.Error is null)
                {
                    bytes += outcome.Value.Item.Length;
                    outcome.Value.Dispose();
                }
            }

            _sizes.Note(table.Schema.Id, (int)(bytes / table.Keys.Length));
        }
    }

    // What fits into the answer, and what goes back as unprocessed.
    private Outcome<BatchGetDone> Sort(BatchGetCall call, Outcome<GetResponse>[] outcomes, RequestAccess access)
    {
        var answers = new GetResponse?[call.Tables.Count][];
        int next = 0;
        int processed = 0;
        ApiError? throttled = null;
        long bytes = 0;
        for (int i = 0; i < answers.Length; i++)
        {
            BatchGetTable table = call.Tables[i];
            answers[i] = new GetResponse?[table.Keys.Length];
            for (int k = 0; k < table.Keys.Length; k++)
            {
                Outcome<GetResponse> outcome = outcomes[next++];
                if (outcome.Error is { } error)
                {
                    error = Context.Router.Charges(access, table.Schema)
                        .Explain(error, isWrite: false, UnsafeByteOperations.UnsafeWrap(table.Keys[k].StorageKey));
                    table.Part?.Fail(error);
                    if (BatchOutcome.IsUnprocessed(error))
                    {
                        throttled ??= error.Throttle is null ? null : error;
                        continue;
                    }

                    return error;
                }

                long size = outcome.Value.Size + outcome.Value.UnbilledBytes;
                if (bytes + size > BatchGetBytesMax)
                {
                    continue;
                }

                bytes += size;
                processed++;
                answers[i][k] = outcome.Value;
            }
        }

        return processed > 0
            ? new BatchGetDone(call, answers)
            : BatchOutcome.NothingProcessed(throttled, Context.Router.Charges(access, call.Tables[0].Schema), false);
    }

    protected override Outcome<BatchGetCall> Check(ref BatchGetInput input, ItemWriter scratch, RequestAccess access)
    {
        Constraints constraints = default;
        if (TableNames.ConstraintOfKeys(input.Tables.Select(static table => table.Name)) is { } constraint)
        {
            constraints.Violated(BatchErrorText.Of(input.Json), "requestItems", constraint);
        }

        CapacityMode capacity = WireWords.Capacity(input.ReturnConsumedCapacity, ref constraints);
        constraints.Required(input.Given, "requestItems");
        ApiError? error = CheckCounts(input, ref constraints);
        return error is null ? CheckTables(input, scratch, capacity, access) : error;
    }

    private static ApiError? CheckCounts(BatchGetInput input, ref Constraints constraints)
    {
        if (input.Given && input.Tables.Count == 0)
        {
            return ApiErrors.BatchGetEmpty;
        }

        int all = 0;
        foreach (BatchGetTableInput table in input.Tables)
        {
            if (table.Legacy.GetsNothing)
            {
                constraints.ViolatedUnshown(
                    PathOf(table, "AttributesToGet"), "Member must have length greater than or equal to 1");
            }

            int count = table.Keys.Count;
            all += count;
            if (table.Given && count is > 0 and <= Limits.BatchGetKeysMax)
            {
                continue;
            }

            constraints.ViolatedUnshown(PathOf(table, "Keys"), count switch
            {
                > 0 => $"Member must have length less than or equal to {Limits.BatchGetKeysMax}",
                _ when table.Given => "Member must have length greater than or equal to 1",
                _ => "Member must not be null",
            });
        }

        return constraints.Error ?? (all > Limits.BatchGetKeysMax ? ApiErrors.TooManyItems("BatchGetItem") : null);
    }

    private static string PathOf(BatchGetTableInput table, string member)
        => $"RequestItems.{System.Text.Encoding.UTF8.GetString(table.Name.Span)}.member.{member}";

    private Outcome<BatchGetCall> CheckTables(
        BatchGetInput input, ItemWriter scratch, CapacityMode capacity, RequestAccess access)
    {
        foreach (BatchGetTableInput table in input.Tables)
        {
            ApiError? error = CheckWithoutTable(table)
                ?? StrictParameters.Check(Context.Router.Options, in table.Expressions, in table.Legacy, scratch);
            if (error is not null)
            {
                return error;
            }
        }

        if (Context.Router.Options.IsStrict && input.Tables.Exists(static table => table.Legacy.Projects)
            && input.Tables.Exists(static table => table.Expressions.Projection is not null))
        {
            return ApiErrors.MixedParameters("AttributesToGet", "ProjectionExpression");
        }

        var tables = new List<BatchGetTable>(input.Tables.Count);
        var keys = new List<ItemKey>();
        foreach (BatchGetTableInput given in input.Tables)
        {
            Outcome<BatchGetTable> table = Resolve(given, scratch, access);
            if (table.Error is { } error)
            {
                return error;
            }

            tables.Add(table.Value);
            keys.AddRange(table.Value.Keys);
        }

        return BatchOutcome.HasDuplicates(keys)
            ? ApiErrors.DuplicateKeys
            : new BatchGetCall(tables, keys.Count, capacity);
    }

    private static ApiError? CheckWithoutTable(BatchGetTableInput table)
    {
        ApiError? error = table.Legacy.Check(in table.Expressions)
            ?? table.Expressions.CheckPresence(ExpressionKinds.Projection);
        for (int i = 0; i < table.Keys.Count && error is null; i++)
        {
            error = table.Keys[i].Key.Error;
        }

        return error;
    }

    /// <summary>DynamoDB finds identical keys even if the table does not exist.</summary>
    private static bool RepeatsKey(BatchGetTableInput table, ItemWriter scratch)
        => table.Keys.DistinctBy(one => ByteString.CopyFrom(one.Key.MapIn(scratch).Encoded)).Count() < table.Keys.Count;

    private Outcome<BatchGetTable> Resolve(BatchGetTableInput given, ItemWriter scratch, RequestAccess access)
    {
        TableLookup table = Context.FindTable(access, ItemActions.BatchGetItem, given.Name);
        Outcome<ByteString> projection = table.NameError is { } nameError
            ? nameError
            : ProjectionPlan.Of(Context.Router.Expressions, in given.Expressions, in given.Legacy, scratch);
        if (projection.Error is not null || table.Missing is not null)
        {
            return projection.Error
                ?? (table.Missing!.Type != ApiErrors.AccessDeniedType && RepeatsKey(given, scratch) // one is set
                    ? ApiErrors.DuplicateKeys
                    : table.Missing);
        }

        TableSchema schema = table.Schema;
        var keys = new ItemKey[given.Keys.Count];
        for (int i = 0; i < keys.Length; i++)
        {
            MapView key = given.Keys[i].Key.MapIn(scratch);
            if (KeyRules.CheckKey(schema, key) is { } wrong)
            {
                return wrong;
            }

            keys[i] = ItemKey.Of(schema, key);
        }

        return new BatchGetTable(given, schema, keys, projection.Value)
        {
            Part = access.AddPart(
                schema, new GetRequest { Projection = projection.Value, Consistent = given.Consistent }),
        };
    }
}
