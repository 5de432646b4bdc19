using System.Text;
using DynaCluster.Expressions.PartiQl;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Messages;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.PartiQl;

/// <summary>Runs the statements of one request through the equivalent item operations, which authorize them with the
/// PartiQL actions.</summary>
internal sealed class StatementRunner(StatementOperations operations, RequestAccess access)
{
    public TableLookup LookUp(Statement statement) => operations.Context.FindTable(
        access,
        statement switch
        {
            InsertStatement => ItemActions.PutItem,
            UpdateStatement => ItemActions.UpdateItem,
            DeleteStatement => ItemActions.DeleteItem,
            _ => ItemActions.Query,
        },
        Encoding.UTF8.GetBytes(statement.Table),
        (statement as SelectStatement)?.Index);

    /// <returns>The denial of the first statement whose table the caller may not use in that way, or null.</returns>
    public ApiError? Authorize(IEnumerable<Statement> statements) => statements
        .Select(statement => LookUp(statement).Missing)
        .FirstOrDefault(static error => error?.Type == ApiErrors.AccessDeniedType);

    /// <exception cref="ApiException">There is no such table.</exception>
    public TableLookup FindTable(Statement statement)
    {
        TableLookup table = LookUp(statement);
        return (table.NameError ?? table.Missing) is { } error ? throw new ApiException(error) : table;
    }

    /// <exception cref="ApiException">There is no such table or index, or the statement does not fit it.</exception>
    public SelectPlan PlanOf(SelectStatement select)
    {
        Outcome<RangeSource> source = RangeSource.Find(
            FindTable(select).Entry, select.Index,
            static () => ApiErrors.VectorIndexNotReadable("Scan", isStatement: true));
        return source.Error is { } error
            ? throw new ApiException(StatementErrors.Reword(error))
            : SelectPlan.Of(select, source.Value, operations.Context.Router.Options.IsStrict);
    }

    /// <exception cref="ApiException">It could not be done.</exception>
    public StatementPlan Explain(Statement parsed)
    {
        TableSchema table = FindTable(parsed).Schema;
        string[] keys = table.SortKey is { } sort ? [table.PartitionKey.Name, sort.Name] : [table.PartitionKey.Name];
        StatementPlan plan = new() { TableName = table.Name, KeyAttributes = { keys } };
        if (parsed is SelectStatement select)
        {
            return PlanOf(select).Ranges is { } ranges
                ? new StatementPlan(plan) { Ranges = ranges.Count }
                : new StatementPlan(plan) { ReadsEverything = true };
        }

        AttributeMap written = parsed switch
        {
            InsertStatement insert => StatementWrites.Insert(table, insert).Item,
            UpdateStatement update => StatementWrites.Update(table, update).Key,
            _ => StatementWrites.Delete(table, (DeleteStatement)parsed).Key,
        };
        AttributeMap key = new() { Values = { written.Values.Where(one => keys.Contains(one.Key)).ToDictionary() } };
        using ItemWriter scratch = new(1 + key.CalculateSize());
        bool isValid = key.Values.Count == keys.Length && ItemMessageReader.ReadItem(key, scratch) is null;
        return new StatementPlan(plan) { Writes = true, Key = isValid ? key : null };
    }

    /// <param name="parsed">Of the request's statement.</param>
    public async ValueTask<Outcome<StatementAnswer>> RunAsync(
        Statement parsed, ExecuteStatementRequest request, CancellationToken token)
    {
        TableLookup table = FindTable(parsed);
        StatementAnswer answer = new();
        ApiError? error = parsed switch
        {
            SelectStatement { IsCondition: true } => ApiErrors.StatementExistsAlone,
            SelectStatement select => await ReadAsync(PlanOf(select), request, answer, token),
            InsertStatement insert => await InsertAsync(table.Schema, insert, request, answer, token),
            UpdateStatement update
                => await UpdateAsync(StatementWrites.Update(table.Schema, update), request, answer, token),
            _ => await DeleteAsync(
                StatementWrites.Delete(table.Schema, (DeleteStatement)parsed), request, answer, token),
        };
        return error is null ? answer : StatementErrors.Reword(error);
    }

    private static void Add(StatementAnswer answer, AttributeMap? attributes, ConsumedCapacity? capacity)
    {
        answer.Capacity = capacity;
        answer.Items.AddRange(attributes is null ? [] : [StatementAnswer.Encode(attributes)]);
    }

    private async ValueTask<ApiError?> ReadAsync(
        SelectPlan plan, ExecuteStatementRequest request, StatementAnswer answer, CancellationToken token)
    {
        RouterContext router = operations.Context.Router;
        DateTimeOffset? now = router.Options.IsStrict ? router.Time.GetUtcNow() : null;
        StatementPosition place = StatementPosition.Of(
            request.HasNextToken ? request.NextToken : null, request.Statement, request.Parameters, now);
        Outcome<StatementPosition?> next = plan.Ranges is null
            ? await ScanAsync(plan.Scan(), place, request, answer, token)
            : await QueryAsync(plan, place, request, answer, token);
        if (next.Error is not null)
        {
            return next.Error;
        }

        // The nodes have left out other attributes; what lies deeper is taken out here.
        if (plan.Select.Paths.Any(static path => !path.IsAttribute))
        {
            for (int i = 0; i < answer.Items.Count; i++)
            {
                AttributeMap item = ItemMessageWriter.Map(new MapView(answer.Items[i].Span));
                answer.Items[i] = StatementAnswer.Encode(StatementPaths.Project(item, plan.Select.Paths));
            }
        }

        if (next.Value is { } more)
        {
            answer.NextToken = more.ToToken(request.Statement, request.Parameters, now);
            answer.LastEvaluatedKey = more.After;
        }

        return null;
    }

    /// <returns>Where the next page begins; null: there is none.</returns>
    private async ValueTask<Outcome<StatementPosition?>> QueryAsync(
        SelectPlan plan, StatementPosition place, ExecuteStatementRequest request, StatementAnswer answer,
        CancellationToken token)
    {
        IReadOnlyList<KeyRange> ranges = plan.Ranges!; // it is not for a Scan
        if (access.HasItemConditions && ranges.Count > 1) // never in a batch, whose statements share the request
        {
            AttributeType type = plan.Source.PartitionKey[0].Type;
            access.StatementKeys = [.. ranges.Select(range => ItemUse.TextOf(type, range.Partition!.Bytes)).Distinct()];
        }

        int itemsLeft = request.HasLimit ? request.Limit : int.MaxValue;
        int bytesLeft = Limits.PageBytesMax;
        for (int at = place.Range; at < ranges.Count; at++)
        {
            bool isLastRange = at + 1 == ranges.Count;
            QueryRequest query = plan.QueryOf(ranges[at]);
            query.ConsistentRead = request.ConsistentRead;
            query.ExclusiveStartKey = at == place.Range ? place.After : null;
            if (request.HasLimit)
            {
                query.Limit = itemsLeft;
            }

            if (request.HasReturnConsumedCapacity)
            {
                query.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
            }

            StatementPage page = new();
            ApiError? error = await operations.Query.ExecuteAsync(
                at > place.Range ? StatementCodecs.NextQuery
                    : place.After is null || isLastRange ? StatementCodecs.Query
                    : StatementCodecs.ResumedQuery,
                query, page, access, token);
            if (error is not null)
            {
                // What has been read and charged is returned, and the next page begins at the throttled range.
                return error.Throttle is null || at == place.Range ? error : new StatementPosition(at, null);
            }

            answer.Items.AddRange(page.Items);

            answer.Capacity = StatementCapacity.Sum(answer.Capacity, page.Capacity);
            if (page.LastKey is { } last)
            {
                return new StatementPosition(at, last);
            }

            itemsLeft -= page.Scanned;
            bytesLeft -= page.Items.Sum(static item => item.Length);
            if ((itemsLeft == 0 || bytesLeft <= 0) && !isLastRange)
            {
                return new StatementPosition(at + 1, null);
            }
        }

        return (StatementPosition?)null;
    }

    private async ValueTask<Outcome<StatementPosition?>> ScanAsync(
        ScanRequest scan, StatementPosition place, ExecuteStatementRequest request, StatementAnswer answer,
        CancellationToken token)
    {
        scan.ConsistentRead = request.ConsistentRead;
        scan.ExclusiveStartKey = place.After;
        if (request.HasLimit)
        {
            scan.Limit = request.Limit;
        }

        if (request.HasReturnConsumedCapacity)
        {
            scan.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
        }

        StatementPage page = new();
        if (await operations.Scan.ExecuteAsync(StatementCodecs.Scan, scan, page, access, token) is { } error)
        {
            return error;
        }

        answer.Items.AddRange(page.Items);
        answer.Capacity = page.Capacity;
        return page.LastKey is { } last ? new StatementPosition(0, last) : (StatementPosition?)null;
    }

    private async ValueTask<ApiError?> InsertAsync(
        TableSchema table, InsertStatement insert, ExecuteStatementRequest request, StatementAnswer answer,
        CancellationToken token)
    {
        PutItemRequest put = StatementWrites.Insert(table, insert);
        if (request.HasReturnConsumedCapacity)
        {
            put.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
        }

        PutItemResponse done = new();
        ApiError? error = await operations.Put.ExecuteAsync(WriteGrpcCodecs.Put, put, done, access, token);
        answer.Capacity = done.ConsumedCapacity;
        return error?.Type == "ConditionalCheckFailedException" ? ApiErrors.DuplicateItem : error;
    }

    private async ValueTask<ApiError?> UpdateAsync(
        UpdateItemRequest update, ExecuteStatementRequest request, StatementAnswer answer,
        CancellationToken token)
    {
        if (request.HasReturnConsumedCapacity)
        {
            update.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
        }

        if (request.HasReturnValuesOnConditionCheckFailure)
        {
            update.ReturnValuesOnConditionCheckFailure = request.ReturnValuesOnConditionCheckFailure;
        }

        UpdateItemResponse done = new();
        ApiError? error = await operations.Update.ExecuteAsync(WriteGrpcCodecs.Update, update, done, access, token);
        Add(answer, done.Attributes, done.ConsumedCapacity);
        return error;
    }

    private async ValueTask<ApiError?> DeleteAsync(
        DeleteItemRequest delete, ExecuteStatementRequest request, StatementAnswer answer,
        CancellationToken token)
    {
        if (request.HasReturnConsumedCapacity)
        {
            delete.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
        }

        if (request.HasReturnValuesOnConditionCheckFailure)
        {
            delete.ReturnValuesOnConditionCheckFailure = request.ReturnValuesOnConditionCheckFailure;
        }

        DeleteItemResponse done = new();
        ApiError? error = await operations.Delete.ExecuteAsync(WriteGrpcCodecs.Delete, delete, done, access, token);
        Add(answer, done.Attributes, done.ConsumedCapacity);
        return error;
    }
}
