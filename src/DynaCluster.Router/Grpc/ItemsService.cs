using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Items;
using DynaCluster.Router.PartiQl;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using DynaCluster.Router.TimeToLive;
using DynaCluster.Router.Transactions;
using DynaCluster.Router.Vectors;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace DynaCluster.Router.Grpc;

/// <summary>
/// The gRPC API for applications: the operations of <see cref="DynamoEndpoint"/> with typed messages, plus partition
/// locations.
/// </summary>
public sealed partial class ItemsService : Protocol.Api.Items.ItemsBase
{
    private readonly RouterContext _context;
    private readonly OperationTable _operations;
    private readonly RequestPipeline _pipeline;
    private readonly RequestDeadlines _deadlines;
    private readonly GetItemOperation _get;
    private readonly WriteItemOperation _put;
    private readonly WriteItemOperation _update;
    private readonly WriteItemOperation _delete;
    private readonly RangeReadOperation _query;
    private readonly RangeReadOperation _scan;
    private readonly SearchVectorsOperation _search;

    /// <param name="operations">The same ones that the other doors have.</param>
    public ItemsService(RouterContext context, OperationTable operations)
    {
        _context = context;
        _operations = operations;
        _pipeline = new RequestPipeline(context);
        _deadlines = new RequestDeadlines(context.Time, context.Options.RequestDeadline);
        _get = operations.Served<GetItemOperation>();
        _put = operations.Served<PutItemOperation>();
        _update = operations.Served<UpdateItemOperation>();
        _delete = operations.Served<DeleteItemOperation>();
        _query = operations.Served<QueryOperation>();
        _scan = operations.Served<ScanOperation>();
        _search = operations.Served<SearchVectorsOperation>();
    }

    /// <summary>The gatekeeper that admits every call first; null if nobody is asked who they are.</summary>
    public Gatekeeper? Gate { get; init; }

    public override Task<GetItemResponse> GetItem(GetItemRequest request, ServerCallContext context)
        => AnswerAsync<GetItemResponse>(
            nameof(GetItem),
            context,
            (answer, access, token) => _get.ExecuteAsync(ReadGrpcCodecs.Get, request, answer, access, token));

    public override Task<PutItemResponse> PutItem(PutItemRequest request, ServerCallContext context)
        => AnswerAsync<PutItemResponse>(
            nameof(PutItem),
            context,
            (answer, access, token) => _put.ExecuteAsync(WriteGrpcCodecs.Put, request, answer, access, token));

    public override Task<UpdateItemResponse> UpdateItem(UpdateItemRequest request, ServerCallContext context)
        => AnswerAsync<UpdateItemResponse>(
            nameof(UpdateItem),
            context,
            (answer, access, token) => _update.ExecuteAsync(WriteGrpcCodecs.Update, request, answer, access, token));

    public override Task<DeleteItemResponse> DeleteItem(DeleteItemRequest request, ServerCallContext context)
        => AnswerAsync<DeleteItemResponse>(
            nameof(DeleteItem),
            context,
            (answer, access, token) => _delete.ExecuteAsync(WriteGrpcCodecs.Delete, request, answer, access, token));

    public override Task<BatchGetItemResponse> BatchGetItem(BatchGetItemRequest request, ServerCallContext context)
        => AnswerAsync<BatchGetItemResponse>(
            nameof(BatchGetItem),
            context,
            (answer, access, token) => _operations.Served<BatchGetItemOperation>()
                .ExecuteAsync(BatchGrpcCodecs.Get, request, (request, answer), access, token));

    public override Task<BatchWriteItemResponse> BatchWriteItem(
        BatchWriteItemRequest request, ServerCallContext context)
        => AnswerAsync<BatchWriteItemResponse>(
            nameof(BatchWriteItem),
            context,
            (answer, access, token) => _operations.Served<BatchWriteItemOperation>()
                .ExecuteAsync(BatchGrpcCodecs.Write, request, (request, answer), access, token));

    public override Task<TransactGetItemsResponse> TransactGetItems(
        TransactGetItemsRequest request, ServerCallContext context)
        => AnswerAsync<TransactGetItemsResponse>(
            nameof(TransactGetItems),
            context,
            (answer, access, token) => _operations.Served<TransactGetItemsOperation>()
                .ExecuteAsync(TransactionGrpcCodecs.Get, request, answer, access, token));

    public override Task<TransactWriteItemsResponse> TransactWriteItems(
        TransactWriteItemsRequest request, ServerCallContext context)
        => AnswerAsync<TransactWriteItemsResponse>(
            nameof(TransactWriteItems),
            context,
            (answer, access, token) => _operations.Served<TransactWriteItemsOperation>()
                .ExecuteAsync(TransactionGrpcCodecs.Write, request, answer, access, token));

    public override Task<ExecuteStatementResponse> ExecuteStatement(
        ExecuteStatementRequest request, ServerCallContext context)
        => AnswerAsync<ExecuteStatementResponse>(
            nameof(ExecuteStatement),
            context,
            (answer, access, token) => _operations.Served<ExecuteStatementOperation>()
                .ExecuteAsync(request, answer, access, token));

    public override Task<QueryResponse> Query(QueryRequest request, ServerCallContext context)
        => AnswerAsync<QueryResponse>(
            nameof(Query),
            context,
            (answer, access, token) => _query.ExecuteAsync(ReadGrpcCodecs.Query, request, answer, access, token));

    public override Task<ScanResponse> Scan(ScanRequest request, ServerCallContext context)
        => AnswerAsync<ScanResponse>(
            nameof(Scan),
            context,
            (answer, access, token) => _scan.ExecuteAsync(ReadGrpcCodecs.Scan, request, answer, access, token));

    public override Task<SearchVectorsResponse> SearchVectors(SearchVectorsRequest request, ServerCallContext context)
        => AnswerAsync<SearchVectorsResponse>(
            nameof(SearchVectors),
            context,
            (answer, access, token) => _search.ExecuteAsync(SearchGrpcCodec.Codec, request, answer, access, token));

    public override async Task<CreateTableResponse> CreateTable(CreateTableRequest request, ServerCallContext context)
    {
        CreateTableOutput output = await ActAsync<CreateTableOutput>(request, context);
        return new() { TableDescription = TableMessages.Describe(output.TableDescription) };
    }

    public override async Task<UpdateTableResponse> UpdateTable(UpdateTableRequest request, ServerCallContext context)
    {
        UpdateTableOutput output = await ActAsync<UpdateTableOutput>(TableMessages.InputOf(request), context);
        return new() { TableDescription = TableMessages.Describe(output.TableDescription) };
    }

    public override async Task<DeleteTableResponse> DeleteTable(DeleteTableRequest request, ServerCallContext context)
    {
        DeleteTableOutput output = await ActAsync<DeleteTableOutput>(request, context);
        return new() { TableDescription = TableMessages.Describe(output.TableDescription) };
    }

    public override async Task<DescribeTableResponse> DescribeTable(
        DescribeTableRequest request, ServerCallContext context)
    {
        DescribeTableOutput output = await ActAsync<DescribeTableOutput>(request, context);
        return new() { Table = TableMessages.Describe(output.Table) };
    }

    public override Task<ListTablesResponse> ListTables(ListTablesRequest request, ServerCallContext context)
        => AnswerAsync<ListTablesResponse>(nameof(ListTables), context, (answer, _, _) =>
        {
            Outcome<ListTablesWire> wire = ListTablesWire.Of(
                request.HasExclusiveStartTableName ? request.ExclusiveStartTableName : null,
                request.HasLimit ? request.Limit : null);
            if (wire.Error is not null)
            {
                return new(wire.Error);
            }

            (ArraySegment<TableEntry> page, bool hasMore) =
                _operations.Served<ListTablesOperation>().PageOf(wire.Value);
            answer.TableNames.Add(page.Select(table => table.Definition.Name));
            answer.LastEvaluatedTableName = hasMore ? page[^1].Definition.Name : "";
            return default;
        });

    public override Task<DescribeLimitsResponse> DescribeLimits(
        DescribeLimitsRequest request, ServerCallContext context)
        => AnswerAsync<DescribeLimitsResponse>(nameof(DescribeLimits), context, static (answer, _, _) =>
        {
            answer.AccountMaxReadCapacityUnits = DescribeLimitsOperation.AccountUnitsMax;
            answer.AccountMaxWriteCapacityUnits = DescribeLimitsOperation.AccountUnitsMax;
            answer.TableMaxReadCapacityUnits = DescribeLimitsOperation.TableUnitsMax;
            answer.TableMaxWriteCapacityUnits = DescribeLimitsOperation.TableUnitsMax;
            return default;
        });

    public override Task<DescribeEndpointsResponse> DescribeEndpoints(
        DescribeEndpointsRequest request, ServerCallContext context)
        => AnswerAsync<DescribeEndpointsResponse>(nameof(DescribeEndpoints), context, (answer, _, _) =>
        {
            answer.Endpoints.Add(new Endpoint
            {
                Address = context.GetHttpContext().Request.Headers.Host.ToString(),
                CachePeriodInMinutes = DescribeEndpointsOperation.CachePeriodInMinutes,
            });
            return default;
        });

    public override Task<DescribeTimeToLiveResponse> DescribeTimeToLive(
        DescribeTimeToLiveRequest request, ServerCallContext context)
        => AnswerAsync<DescribeTimeToLiveResponse>(nameof(DescribeTimeToLive), context, async (answer, access, token) =>
        {
            Outcome<TimeToLiveState> found = await _operations.Served<DescribeTimeToLiveOperation>()
                .RunAsync(NameOf(request.HasTableName, request.TableName), access, token);
            answer.TimeToLiveStatus = found.Error is null ? found.Value.Status : "";
            answer.AttributeName = found.Error is null ? found.Value.Attribute ?? "" : "";
            return found.Error;
        });

    public override async Task<DescribeContinuousBackupsResponse> DescribeContinuousBackups(
        DescribeContinuousBackupsRequest request, ServerCallContext context)
    {
        ContinuousBackupsDescription backups =
            (await ActAsync<DescribeContinuousBackupsOutput>(request, context)).ContinuousBackupsDescription;
        PointInTimeRecoveryDescription recovery = backups.PointInTimeRecoveryDescription;
        return new()
        {
            ContinuousBackupsStatus = backups.ContinuousBackupsStatus,
            PointInTimeRecoveryStatus = recovery.PointInTimeRecoveryStatus,
            RecoveryPeriodInDays = recovery.RecoveryPeriodInDays,
            EarliestRestorableDateTimeMs = recovery.EarliestRestorableDateTimeMs,
            LatestRestorableDateTimeMs = recovery.LatestRestorableDateTimeMs,
        };
    }

    public override Task<DescribePartitionsResponse> DescribePartitions(
        DescribePartitionsRequest request, ServerCallContext context)
        => Task.FromResult(
            PartitionMessages.Describe(request, _context, AccessOf(context, nameof(DescribePartitions))));

    private Outcome<string> NameOf(bool given, string name) => TableNameWire.Of(given ? name : null, _context.Options);

    /// <summary>Runs the operation that has this response in DynamoDB's shape.</summary>
    private async Task<TOutput> ActAsync<TOutput>(IMessage input, ServerCallContext call)
        => (TOutput)await AnswerAsync(Find(typeof(TOutput))!, input, call); // all table operations are registered

    /// <inheritdoc cref="OperationTable.Find(Type)"/>
    internal DynamoOperation? Find(Type response) => _operations.Find(response);

    internal async Task<IMessage> AnswerAsync(DynamoOperation operation, IMessage request, ServerCallContext call)
    {
        MessageCall message = new(operation, request);
        return await RunAsync(message, call) is { } error ? throw ErrorStatus.Of(error) : message.Answer!; // done
    }

    private async Task<TAnswer> AnswerAsync<TAnswer>(
        string operation, ServerCallContext call,
        Func<TAnswer, RequestAccess, CancellationToken, ValueTask<ApiError?>> execute)
        where TAnswer : IMessage, new()
    {
        ItemsCall<TAnswer> items = new(operation, execute);
        return await RunAsync(items, call) is { } error ? throw ErrorStatus.Of(error) : items.Answer;
    }

    private RequestAccess AccessOf(ServerCallContext call, string operation) => Gate is null
        ? Rights.Unchecked(operation)
        : call.GetHttpContext().Features.GetRequiredFeature<RequestAccess>();

    private async ValueTask<ApiError?> RunAsync<TCall>(TCall call, ServerCallContext context)
        where TCall : IOperationCall
    {
        CancellationTokenSource deadline = _deadlines.Begin();
        try
        {
            RequestAccess access = AccessOf(context, call.Operation);
            (access.Memory, access.BuildsMessages) = (context.GetHttpContext().Features.Get<MemoryShare>(), true);
            ValueTask<ApiError?> running = _pipeline.RunAsync(call, access, deadline.Token);
            return await (running.IsCompleted || !access.Permit.IsReadOnly
                ? running
                : access.EndIfLeftAsync(running, deadline, context.CancellationToken));
        }
        finally
        {
            _deadlines.End(deadline);
        }
    }
}
