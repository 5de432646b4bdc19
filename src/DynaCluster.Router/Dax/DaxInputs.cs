using System.Formats.Cbor;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Items;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Transactions;

namespace DynaCluster.Router.Dax;

/// <summary>Converts DAX requests to the inputs of the item operations.</summary>
internal sealed class DaxInputs(RouterContext context)
{
    private static readonly byte[] s_allOld = [.. "ALL_OLD"u8];

    /// <summary>Does not authorize anything. The operation does that before it reports an error of a key.</summary>
    public TableSchema? FindSchema(DaxPart part)
        => context.FindKeysOf(part.Table) is { NameError: null, Missing: null } found ? found.Schema : null;

    public void ReadGet(DaxRequest request, ItemWriter scratch, ref GetItemInput input)
        => input = GetOf(request.Parts[0], scratch) with { ReturnConsumedCapacity = request.ReturnConsumedCapacity };

    public void ReadWrite(DaxRequest request, ItemWriter scratch, ref WriteItemInput input)
        => input = WriteOf(request.Parts[0], scratch) with
        {
            ReturnValues = request.ReturnValues,
            ReturnConsumedCapacity = request.ReturnConsumedCapacity,
            ReturnItemCollectionMetrics = request.ReturnItemCollectionMetrics,
        };

    public void ReadRange(DaxRequest request, ItemWriter scratch, ref RangeReadInput input)
    {
        DaxPart part = request.Parts[0];
        (input.TableName, input.IndexName, input.Consistent) = (part.Table, request.IndexName, part.Consistent);
        (input.Limit, input.Segment, input.TotalSegments) = (request.Limit, request.Segment, request.TotalSegments);
        (input.Backward, input.ReturnConsumedCapacity) = (request.Backward, request.ReturnConsumedCapacity);
        input.Expressions = ExpressionsOf(part, scratch);

        bool isDefault = !request.MeansSelect && request.Select?.Span.SequenceEqual("ALL_ATTRIBUTES"u8) == true
            && (part.Projection is not null
            || FindSchema(part)?.GlobalIndexes.Any(index => index.Name == request.IndexName) == true);
        input.Select = isDefault ? null : request.Select;
        if (request.StartKey is { } start)
        {
            input.StartKey = request.IndexName is null
                ? ItemOf(new DaxPart(part.Table) { Key = start }, scratch)
                : Encode(scratch, () => DaxValues.ReadMap(CborExtensions.ReaderOf(start), scratch, depth: 0));
        }
    }

    public void ReadBatchGet(DaxRequest request, ItemWriter scratch, ref BatchGetInput input)
    {
        (input.Given, input.ReturnConsumedCapacity) = (true, request.ReturnConsumedCapacity);
        foreach (DaxPart[] parts in request.ByTable())
        {
            BatchGetTableInput table = new(parts[0].Table) { Given = true, Consistent = parts[0].Consistent };
            table.Expressions = ExpressionsOf(parts[0], scratch);
            table.Keys.AddRange(parts.Select(part => (ItemOf(part, scratch), ReadOnlyMemory<byte>.Empty)));
            input.Tables.Add(table);
        }
    }

    public void ReadBatchWrite(DaxRequest request, ItemWriter scratch, ref BatchWriteInput input)
    {
        (input.Given, input.ReturnConsumedCapacity) = (true, request.ReturnConsumedCapacity);
        input.ReturnItemCollectionMetrics = request.ReturnItemCollectionMetrics;
        input.Tables.AddRange(request.ByTable().Select(parts => new BatchWriteTableInput(
            parts[0].Table,
            [.. parts.Select(part => new BatchWriteEntry { Kind = part.Kind, Item = ItemOf(part, scratch) })])));
    }

    public void ReadTransactGet(DaxRequest request, ItemWriter scratch, ref TransactGetInput input)
    {
        (input.Given, input.ReturnConsumedCapacity) = (true, request.ReturnConsumedCapacity);
        input.Items.AddRange(
            request.Parts.Select(part => new TransactGetAction { Given = true, Input = GetOf(part, scratch) }));
    }

    public void ReadTransactWrite(DaxRequest request, ItemWriter scratch, ref TransactWriteInput input)
    {
        (input.Given, input.ReturnConsumedCapacity) = (true, request.ReturnConsumedCapacity);
        input.ReturnItemCollectionMetrics = request.ReturnItemCollectionMetrics;
        input.ClientRequestToken = request.ClientRequestToken;
        input.Actions.AddRange(request.Parts.Select(
            part => new TransactAction { Count = 1, Kind = part.Kind, Input = WriteOf(part, scratch) }));
    }

    /// <summary>Malformed bytes become the member's error, because they may only be wrong for this table's keys.
    /// </summary>
    private static EncodedMember Encode(ItemWriter scratch, Func<ApiError?> read)
    {
        (int start, ApiError? error) = (scratch.Length, null);
        try
        {
            error = read();
        }
        catch (Exception failure) when (CborExtensions.IsMalformed(failure))
        {
            error = ApiErrors.DaxItemMalformed;
        }

        if (error is not null)
        {
            scratch.Truncate(start);
            scratch.BeginMap();
            scratch.EndMap();
        }

        return new EncodedMember(new EncodedSlice(start, scratch.Length - start), error);
    }

    private static ApiError? ReadAttributes(DaxPart part, ItemWriter target)
    {
        if (part.List is not { } list)
        {
            return null;
        }

        CborReader values = CborExtensions.ReaderOf(part.Values);
        values.ReadInt64();
        foreach (ReadOnlyMemory<byte> name in list.Names)
        {
            if ((DaxValues.ReadName(name.Span, target) ?? DaxValues.Read(values, target, depth: 0)) is { } error)
            {
                return error;
            }
        }

        return values.BytesRemaining == 0 ? null : ApiErrors.DaxItemMalformed;
    }

    /// <summary>A key has no names. With a sort key, the partition key is a CBOR value, and the rest is the sort key.
    /// </summary>
    private static ApiError? ReadKey(ReadOnlyMemory<byte> key, TableSchema table, ItemWriter target)
    {
        KeyAttributeSchema last = table.SortKey ?? table.PartitionKey;
        if (table.SortKey is not null || last.Type == AttributeType.Number)
        {
            CborReader reader = CborExtensions.ReaderOf(key);
            target.Name(table.PartitionKey.NameUtf8.Span);
            ApiError? error = DaxValues.Read(reader, target, Model.Limits.NestingDepthMax - 1);
            key = key[^reader.BytesRemaining..];
            if (error is not null || table.SortKey is null)
            {
                return error ?? (key.IsEmpty ? null : ApiErrors.DaxItemMalformed);
            }
        }

        target.Name(last.NameUtf8.Span);
        switch (last.Type)
        {
            case AttributeType.Number:
                return DaxValues.ReadNumber(DaxNumbers.ReadSortKey(key.Span), target);
            case AttributeType.String:
                target.String(CborExtensions.CheckUtf8(key).Span);
                return null;
            default:
                target.Binary(key.Span);
                return null;
        }
    }

    private GetItemInput GetOf(DaxPart part, ItemWriter scratch) => new()
    {
        TableName = part.Table,
        Key = ItemOf(part, scratch),
        Consistent = part.Consistent,
        Expressions = ExpressionsOf(part, scratch),
    };

    private WriteItemInput WriteOf(DaxPart part, ItemWriter scratch) => new()
    {
        TableName = part.Table,
        Item = ItemOf(part, scratch),
        Expressions = ExpressionsOf(part, scratch),
        ReturnValuesOnConditionCheckFailure = part.ReturnsOldItem ? s_allOld : (ReadOnlyMemory<byte>?)null,
    };

    private ExpressionMembers ExpressionsOf(DaxPart part, ItemWriter scratch)
    {
        try
        {
            return DaxExpressions.Read(part, scratch, context.Expressions);
        }
        catch (Exception failure) when (CborExtensions.IsMalformed(failure))
        {
            throw new ApiException(ApiErrors.DaxMalformed(failure.Message));
        }
    }

    /// <summary>The key, with the attributes if the part has any. It is empty if there is no such table.</summary>
    private EncodedMember ItemOf(DaxPart part, ItemWriter scratch) => Encode(scratch, () =>
    {
        scratch.BeginMap();
        ApiError? error = FindSchema(part) is { } table
            ? ReadAttributes(part, scratch) ?? ReadKey(part.Key, table, scratch)
            : null;
        if (error is null)
        {
            scratch.EndMap();
        }

        return error;
    });
}
