using System.Globalization;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Expressions.PartiQl;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Messages;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.PartiQl;

/// <summary>
/// BatchExecuteStatement: up to 25 single-item statements. An error in one does not affect the others. They run
/// concurrently, in as many rounds as it takes to keep the writes to each item in request order.
/// </summary>
internal sealed class BatchExecuteStatementOperation(ItemContext context)
    : MessageOperation<BatchExecuteStatementRequest, BatchExecuteStatementResponse>("BatchExecuteStatement")
{
    private const int StatementsMax = 25;

    private readonly StatementOperations _operations = new(context);
    private readonly CatalogRefresh _refresh = new(context.Router);

    /// <summary>Each statement is authorized when its table is looked up.</summary>
    protected override IEnumerable<Demand> DemandsOf(BatchExecuteStatementRequest request) => [];

    protected override async ValueTask<Outcome<BatchExecuteStatementResponse>> ActAsync(
        BatchExecuteStatementRequest request, RequestAccess access, CancellationToken token)
    {
        if (Check(request) is { } error)
        {
            return error;
        }

        access.BuildsMessages = true;
        (Statement? Parsed, ApiError? Error)[] parsed = [.. request.Statements.Select(Parse)];
        StatementRunner runner = new(_operations, access);
        if (runner.Authorize(parsed.Select(static one => one.Parsed).OfType<Statement>()) is { } denial)
        {
            return denial;
        }

        bool[] kinds = [.. parsed.Select(static one => one.Parsed).OfType<Statement>()
            .Select(static one => one is SelectStatement).Distinct()];
        if (kinds.Length > 1)
        {
            return ApiErrors.StatementsMixed;
        }

        // Beforehand: a batch of which a part was done cannot be run again.
        if (parsed.Any(one => one.Parsed is { } statement && runner.LookUp(statement).Missing is not null)
            && !await _refresh.RefreshAsync())
        {
            return ApiErrors.CatalogUnconfirmed;
        }

        bool isStrict = context.Router.Options.IsStrict;
        ILookup<int, int> rounds = PlanRounds(
            [.. parsed.Select(one => isStrict || one.Parsed is not SelectStatement
                ? FindItem(runner, one.Parsed)
                : null)]);
        if (isStrict && rounds.Count > 1)
        {
            return ApiErrors.DuplicateKeys;
        }

        var done = new (BatchStatementResponse Response, ConsumedCapacity? Capacity)[parsed.Length];
        Task<bool>? refresh = null;
        foreach (IGrouping<int, int> round in rounds)
        {
            long revision = context.Router.Catalog.Current.Revision;
            await Task.WhenAll(round.Select(RunOneAsync));

            // A denied statement has done nothing, so it can run again if a newer policy has arrived.
            int[] denied = [.. round.Where(i => done[i].Response.Error?.Code == "AccessDenied")];
            if (denied.Length > 0 && await (refresh ??= _refresh.RefreshAsync())
                && context.Router.Catalog.Current.Revision != revision)
            {
                await Task.WhenAll(denied.Select(RunOneAsync));
            }
        }

        return Combine(done);

        async Task RunOneAsync(int i)
        {
            // The statements start one after the other, and each adds its part before it waits.
            RequestPart? before = access.LastPart;
            Task<(BatchStatementResponse, ConsumedCapacity?)> running =
                RunAsync(runner, parsed[i], request.Statements[i], request, token);
            RequestPart? part = access.LastPart == before ? null : access.LastPart;
            done[i] = await running;
            NoteFailure(done[i].Response.Error, part, parsed[i].Parsed, access);
        }
    }

    /// <param name="part">Null if the statement has failed before it had a pattern.</param>
    private void NoteFailure(BatchStatementError? error, RequestPart? part, Statement? statement, RequestAccess access)
    {
        if (error is not null && statement is not null
            && context.Router.Catalog.Current.Find(statement.Table) is { } table)
        {
            (part ?? access.AddPart(Protocol.PatternKind.Rejected, table.Schema))
                ?.Fail(new ApiError(error.Code, 400, error.Message));
        }
    }

    private ApiError? Check(BatchExecuteStatementRequest request)
    {
        Constraints constraints = default;
        StatementConstraints.CheckCount(request.Statements.Count, StatementsMax, "statements", ref constraints);
        for (int i = 0; i < request.Statements.Count; i++)
        {
            BatchStatementRequest one = request.Statements[i];
            string path = string.Create(CultureInfo.InvariantCulture, $"statements.{i + 1}.member.");
            StatementConstraints.Check(one.HasStatement ? one.Statement : null, path + "statement", ref constraints);
            StatementConstraints.CheckReturned(
                one.HasReturnValuesOnConditionCheckFailure ? one.ReturnValuesOnConditionCheckFailure : null, path,
                _operations.Context.Router.Options.IsStrict, ref constraints);
        }

        StatementConstraints.CheckCapacity(
            request.HasReturnConsumedCapacity ? request.ReturnConsumedCapacity : null, ref constraints);
        return constraints.Error;
    }

    /// <summary>Groups the positions of the statements so that round n has the nth statement for each item.</summary>
    private static ILookup<int, int> PlanRounds(ItemKey?[] items) => Enumerable.Range(0, items.Length).ToLookup(i =>
    {
        int earlier = 0;
        for (int j = 0; j < i; j++)
        {
            earlier += items[i] is { } item && items[j] is { } other && item.IsSameItem(other) ? 1 : 0;
        }

        return earlier;
    });

    private static BatchExecuteStatementResponse Combine(
        (BatchStatementResponse Response, ConsumedCapacity? Capacity)[] done)
    {
        BatchExecuteStatementResponse response = new() { Responses = { done.Select(static one => one.Response) } };
        foreach (IGrouping<string, ConsumedCapacity> table in done.Select(static one => one.Capacity)
            .OfType<ConsumedCapacity>().GroupBy(static capacity => capacity.TableName))
        {
            response.ConsumedCapacity.Add(table.Aggregate(
                (ConsumedCapacity?)null, static (sum, one) => StatementCapacity.Sum(sum, one))!); // a group has members
        }

        return response;
    }

    private (Statement? Parsed, ApiError? Error) Parse(BatchStatementRequest request)
    {
        try
        {
            StatementValues.Check(request.Parameters);
            return (_operations.Parse(request.Statement, request.Parameters), null);
        }
        catch (ApiException e)
        {
            return (null, e.Error);
        }
    }

    private static BatchStatementResponse Fail(ApiError error, string? table)
    {
        BatchStatementResponse response = new()
        {
            Error = new BatchStatementError { Code = StatementErrors.CodeOf(error), Message = error.Message },
        };
        if (!error.Item.IsEmpty)
        {
            response.Error.Item = ItemMessageWriter.Map(new MapView(error.Item.Span));
        }

        // Where it got as far as its item, the table is named.
        if (table is not null && (error.Type is "ConditionalCheckFailedException" or "DuplicateItemException"
            || error.Code is ErrorCode.UpdateOperandType or ErrorCode.UpdateUnfit))
        {
            response.TableName = table;
        }

        return response;
    }

    private static async Task<(BatchStatementResponse Response, ConsumedCapacity? Capacity)> RunAsync(
        StatementRunner runner, (Statement? Parsed, ApiError? Error) statement, BatchStatementRequest one,
        BatchExecuteStatementRequest whole, CancellationToken token)
    {
        if (statement.Parsed is not { } parsed)
        {
            return (Fail(statement.Error!, null), null); // one of them is there
        }

        try
        {
            if (parsed is SelectStatement { IsCondition: false } select
                && !IsForOneItem(runner, select))
            {
                return (Fail(ApiErrors.StatementReadsByKey("BatchExecuteStatement"), null), null);
            }

            ExecuteStatementRequest request = new() { Statement = one.Statement, ConsistentRead = one.ConsistentRead };
            if (whole.HasReturnConsumedCapacity)
            {
                request.ReturnConsumedCapacity = whole.ReturnConsumedCapacity;
            }

            if (one.HasReturnValuesOnConditionCheckFailure)
            {
                request.ReturnValuesOnConditionCheckFailure = one.ReturnValuesOnConditionCheckFailure;
            }

            Outcome<StatementAnswer> done = await runner.RunAsync(parsed, request, token);
            return done.Error is { } error
                ? (Fail(AsThrottle(error), parsed.Table), null)
                : (new BatchStatementResponse { TableName = parsed.Table, Item = ItemOf(done.Value) },
                    done.Value.Capacity);
        }
        catch (ApiException e)
        {
            return (Fail(StatementErrors.Reword(AsThrottle(e.Error)), null), null);
        }
    }

    /// <summary>A statement's error has no code for an unavailable service.</summary>
    private static ApiError AsThrottle(ApiError error)
        => error == ApiErrors.LargeBodies ? ApiErrors.Throttled(new Throttle(ThrottleCause.Overload)) : error;

    /// <returns>Null if the statement names no item; it fails by itself then.</returns>
    private static ItemKey? FindItem(StatementRunner runner, Statement? statement)
    {
        if (statement is null || runner.LookUp(statement) is not { NameError: null, Missing: null } table)
        {
            return null;
        }

        AttributeMap? item = statement is InsertStatement insert
            ? insert.Item
            : StatementKeys.FindKey(table.Schema, statement.Where, []);
        using ItemWriter writer = new();
        return item is not null && ItemMessageReader.ReadItem(item, writer) is null
            && KeyRules.CheckKeyAttributes(table.Schema, new MapView(writer.Written)) is null
            ? ItemKey.Of(table.Schema, new MapView(writer.Written))
            : null;
    }

    private static AttributeMap? ItemOf(StatementAnswer answer)
        => answer.Items.Count == 0 ? null : ItemMessageWriter.Map(new MapView(answer.Items[0].Span));

    private static bool IsForOneItem(StatementRunner runner, SelectStatement select)
    {
        if (select.Index is not null)
        {
            _ = runner.PlanOf(select); // what is wrong with the index comes first
            return false;
        }

        List<StatementNode> rest = [];
        return select.Where is StatementJunction { All: false } && runner.PlanOf(select).HasOverlap
            ? throw new ApiException(ApiErrors.StatementRangesOverlap)
            : StatementKeys.FindKey(runner.FindTable(select).Schema, select.Where, rest) is not null
                && rest.Count == 0;
    }
}
