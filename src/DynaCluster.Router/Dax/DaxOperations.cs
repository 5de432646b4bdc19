using System.Formats.Cbor;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Http;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Transactions;

namespace DynaCluster.Router.Dax;

/// <summary>Runs the methods that pass through the request pipeline. Thread-safe.</summary>
internal sealed class DaxOperations(RouterContext context, OperationTable operations)
{
    private static readonly PolicyAction[] s_writes = [ItemActions.PutItem, ItemActions.BatchWriteItem];

    private readonly AttributeListStore _lists = new(context);
    private readonly DaxInputs _inputs = new(context);

    public async ValueTask<ApiError?> RunAsync(DaxCall call, RequestAccess access, CancellationToken token)
    {
        ResponseWriter response = call.Response;
        response.Reset();
        if (call.Method is DaxMethod.DefineKeySchema or DaxMethod.DefineAttributeList
            or DaxMethod.DefineAttributeListId)
        {
            CborWriter writer = DaxResults.Begin();
            ApiError? error = await DefineAsync(call, writer, access, token);
            DaxResults.Send(writer, response);
            return error;
        }

        DaxRequest request = call.Request = Parse(call.Arguments, bytes => new DaxRequest(call.Method, bytes));
        request.MeansSelect = call.IsOfJavaScript;
        long taken = 0;
        try
        {
            foreach (DaxPart part in request.Parts.Where(static part => !part.Values.IsEmpty))
            {
                long id = Parse(part.Values, static bytes => CborExtensions.ReaderOf(bytes).ReadInt64());
                part.List = await _lists.FindAsync(id, token) ?? throw new ApiException(ApiErrors.DaxListUnknown);

                // The names are not in the request, so its own share does not cover them.
                long bytes = part.List.Bytes + ((long)Limits.RequestMemoryFactor * part.List.Encoded.Length);
                taken += bytes <= Limits.UncountedBytesMax ? 0
                    : context.Memory.TryTake(bytes) ? bytes
                    : throw new ApiException(ApiErrors.LargeBodies);
            }

            response.MustAnswer = !access.Permit.IsReadOnly;
            return await ExecuteAsync(call, request, access, token);
        }
        finally
        {
            if (taken > 0)
            {
                context.Memory.Return(taken);
            }
        }
    }

    public CborWriter WriteError(ApiError error, string requestId, DaxRequest? request) => DaxErrors.Write(
        error, requestId, _lists.Recent, action => request is null ? null : _inputs.FindSchema(request.Parts[action]));

    /// <exception cref="ApiException">The bytes are malformed.</exception>
    public static T Parse<T>(ReadOnlyMemory<byte> bytes, Func<ReadOnlyMemory<byte>, T> parse)
    {
        try
        {
            return parse(bytes);
        }
        catch (Exception failure) when (CborExtensions.IsMalformed(failure))
        {
            throw new ApiException(ApiErrors.DaxMalformed(failure.Message));
        }
    }

    private ValueTask<ApiError?> ExecuteAsync(
        DaxCall call, DaxRequest request, RequestAccess access, CancellationToken token)
    {
        ValueTask<ApiError?> Run<TInput, TCall, TDone>(
            ItemOperation<TInput, TCall, TDone> operation, InputReader<DaxRequest, TInput> read,
            AnswerWriter<ResponseWriter, TDone> write)
            where TInput : new()
            => operation.ExecuteAsync<DaxRequest,
            ResponseWriter>(new(read, write), request, call.Response, access, token);

        DaxResults results = new(request, _lists.Recent);
        return call.Method switch
        {
            DaxMethod.GetItem => Run(operations.Served<GetItemOperation>(), _inputs.ReadGet, results.WriteGet),
            DaxMethod.PutItem => Run(operations.Served<PutItemOperation>(), _inputs.ReadWrite, results.WriteWrite),
            DaxMethod.UpdateItem
                => Run(operations.Served<UpdateItemOperation>(), _inputs.ReadWrite, results.WriteWrite),
            DaxMethod.DeleteItem
                => Run(operations.Served<DeleteItemOperation>(), _inputs.ReadWrite, results.WriteWrite),
            DaxMethod.Query => Run(operations.Served<QueryOperation>(), _inputs.ReadRange, results.WriteRange),
            DaxMethod.Scan => Run(operations.Served<ScanOperation>(), _inputs.ReadRange, results.WriteRange),
            DaxMethod.BatchGetItem
                => Run(operations.Served<BatchGetItemOperation>(), _inputs.ReadBatchGet, results.WriteBatchGet),
            DaxMethod.TransactGetItems
                => Run(operations.Served<TransactGetItemsOperation>(), _inputs.ReadTransactGet,
                    results.WriteTransactGet),
            DaxMethod.TransactWriteItems => Run(
                operations.Served<TransactWriteItemsOperation>(), _inputs.ReadTransactWrite,
                results.WriteTransactWrite),
            _ => new DaxBatchWrite(request, _inputs, context.Time)
                .RunAsync(operations.Served<BatchWriteItemOperation>(), call.Response, access, token),
        };
    }

    private async Task<ApiError?> DefineAsync(
        DaxCall call, CborWriter writer, RequestAccess access, CancellationToken token)
    {
        switch (call.Method)
        {
            case DaxMethod.DefineKeySchema:
                return WriteKeySchema(
                    Parse(call.Arguments, static bytes => CborExtensions.ReaderOf(bytes).ReadName()), writer, access);
            case DaxMethod.DefineAttributeList:
                long id = Parse(call.Arguments, static bytes => CborExtensions.ReaderOf(bytes).ReadInt64());
                writer.WriteEncodedValue(
                    (await _lists.FindAsync(id, token))?.Encoded ?? throw new ApiException(ApiErrors.DaxListEvicted));
                return null;
            default:
                AttributeList list =
                    Parse(call.Arguments, static bytes => AttributeList.Of(CborExtensions.ReaderOf(bytes)));
                if (_lists.Recent.Find(list.Id) is not { IsStored: true }
                    && access.AuthorizeOnAnyTable(context.Catalog.Current, s_writes) is { } denial)
                {
                    return denial;
                }

                list = _lists.Recent.Remember(list.Encoded);
                await (list.IsStored ? Task.CompletedTask : _lists.StoreAsync(list, token));
                writer.WriteInt64(list.Id);
                return null;
        }
    }

    /// <summary>Any permission for the table's items suffices, because a client asks this before every operation.
    /// </summary>
    private ApiError? WriteKeySchema(ReadOnlyMemory<byte> name, CborWriter writer, RequestAccess access)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        TableLookup found = context.FindKeysOf(name);
        if (found is not { NameError: null, Missing: null } || access.FindUsable(catalog, found.Schema.Name) is null)
        {
            return found.NameError
                ?? access.Authorize([new Demand(ItemActions.GetItem, Encoding.UTF8.GetString(name.Span))])
                ?? ApiErrors.ResourceMissing();
        }

        KeyAttributeSchema[] keys = found.Schema.SortKey is { } sort
            ? [found.Schema.PartitionKey, sort]
            : [found.Schema.PartitionKey];
        writer.WriteStartMap(keys.Length);
        foreach (KeyAttributeSchema key in keys)
        {
            writer.WriteTextString(key.Name);
            writer.WriteTextString(
                key.Type switch { AttributeType.String => "S", AttributeType.Number => "N", _ => "B" });
        }

        writer.WriteEndMap();
        return null;
    }
}

/// <summary>One request of a DAX client.</summary>
/// <param name="arguments">Valid until the request ends.</param>
internal sealed class DaxCall(
    DaxOperations operations, DaxMethod method, ReadOnlyMemory<byte> arguments, ResponseWriter response)
        : IOperationCall
{
    public string Operation { get; } = method.ToString();

    public DaxMethod Method => method;

    public ReadOnlyMemory<byte> Arguments => arguments;

    public ResponseWriter Response => response;

    /// <summary>Whether one of the JavaScript clients has sent it.</summary>
    public bool IsOfJavaScript { get; init; }

    /// <summary>Null until an item operation has been parsed.</summary>
    public DaxRequest? Request { get; set; }

    public ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token)
        => operations.RunAsync(this, access, token);
}
