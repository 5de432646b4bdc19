using System.Globalization;
using DynaCluster.Expressions.PartiQl;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Transactions;
using ActionCase = DynaCluster.Protocol.Api.TransactWriteItem.ActionOneofCase;

namespace DynaCluster.Router.PartiQl;

/// <summary>ExecuteTransaction: runs up to 100 statements atomically, either all reads or all writes.</summary>
internal sealed class ExecuteTransactionOperation(ItemContext context)
    : MessageOperation<ExecuteTransactionRequest, ExecuteTransactionResponse>("ExecuteTransaction")
{
    private readonly StatementOperations _operations = new(context);
    private readonly TransactGetItemsOperation _get = new(context);
    private readonly TransactWriteItemsOperation _write = new(context);

    /// <summary>Each statement is authorized when its table is looked up.</summary>
    protected override IEnumerable<Demand> DemandsOf(ExecuteTransactionRequest request) => [];

    protected override async ValueTask<Outcome<ExecuteTransactionResponse>> ActAsync(
        ExecuteTransactionRequest request, RequestAccess access, CancellationToken token)
    {
        Constraints constraints = default;
        StatementConstraints.CheckCount(
            request.TransactStatements.Count, Limits.TransactionActionsMax, "transactStatements", ref constraints);
        for (int i = 0; i < request.TransactStatements.Count; i++)
        {
            ParameterizedStatement one = request.TransactStatements[i];
            string path = string.Create(CultureInfo.InvariantCulture, $"transactStatements.{i + 1}.member.");
            StatementConstraints.Check(one.HasStatement ? one.Statement : null, path + "statement", ref constraints);
            StatementConstraints.CheckReturned(
                one.HasReturnValuesOnConditionCheckFailure ? one.ReturnValuesOnConditionCheckFailure : null, path,
                _operations.Context.Router.Options.IsStrict, ref constraints);
        }

        StatementConstraints.CheckCapacity(
            request.HasReturnConsumedCapacity ? request.ReturnConsumedCapacity : null, ref constraints);
        if (constraints.Error is { } error)
        {
            return error;
        }

        StatementValues.Check(request.TransactStatements.SelectMany(static one => one.Parameters));
        Statement[] statements = [.. request.TransactStatements.Select(
            (one, at) => At(at, () => _operations.Parse(one.Statement, one.Parameters)))];
        bool[] reads = [.. statements.Select(static one => one is SelectStatement { IsCondition: false })];
        access.BuildsMessages = true;
        StatementRunner runner = new(_operations, access);
        return runner.Authorize(statements) is { } denial ? denial
            : reads.Distinct().Count() > 1 ? ApiErrors.TransactionStatementsMixed
            : Cancel(runner, statements) is { } cancelled ? cancelled
            : reads[0] ? await ReadAsync(runner, statements, request, access, token)
            : await WriteAsync(runner, statements, request, access, token);
    }

    /// <summary>A statement that does not fit its table cancels the transaction with a reason.</summary>
    private static ApiError? Cancel(StatementRunner runner, Statement[] statements)
    {
        ApiError?[] errors = [.. statements.Select(statement => runner.LookUp(statement) switch
        {
            { NameError: not null } => null,
            { Missing: { } missing } => missing,
            var table => StatementWrites.CheckKeys(table.Schema, statement),
        })];
        return Array.TrueForAll(errors, static error => error is null) ? null : ApiErrors.TransactionCancelled(
            [.. errors.Select(static error => error is null
                ? Model.Errors.CancellationReason.None
                : Model.Errors.CancellationReason.Of(error))]);
    }

    /// <summary>What is wrong with one statement is said with its place.</summary>
    private static T At<T>(int place, Func<T> make)
    {
        try
        {
            return make();
        }
        catch (ApiException e) when (e.Error.Type == "ValidationException")
        {
            throw new ApiException(ApiErrors.Validation(string.Create(
                CultureInfo.InvariantCulture,
                $"Validation failed in TransactStatements[{place}]: {StatementErrors.Reword(e.Error).Message}")));
        }
    }

    private async ValueTask<Outcome<ExecuteTransactionResponse>> ReadAsync(
        StatementRunner runner, Statement[] statements, ExecuteTransactionRequest request, RequestAccess access,
        CancellationToken token)
    {
        TransactGetItemsRequest get = new()
        {
            TransactItems =
                { statements.Select((one, at) => At(at, () => GetOf(runner, (SelectStatement)one, access))) },
        };
        if (request.HasReturnConsumedCapacity)
        {
            get.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
        }

        TransactGetItemsResponse done = new();
        if (await _get.ExecuteAsync(TransactionGrpcCodecs.Get, get, done, access, token) is { } error)
        {
            return StatementErrors.Reword(error);
        }

        return new ExecuteTransactionResponse
        {
            Responses =
            {
                done.Responses.Select((one, at) => new ItemResponse
                {
                    Item = one.Item is { } item
                        ? StatementPaths.Prune(item, ((SelectStatement)statements[at]).Paths)
                        : null,
                }),
            },
            ConsumedCapacity = { done.ConsumedCapacity },
        };
    }

    private static GetItemRequest GetOf(StatementRunner runner, SelectStatement select, RequestAccess access)
    {
        if (select.Index is not null)
        {
            throw new ApiException(ApiErrors.Validation("Reads on indices are not supported within transactions."));
        }

        List<StatementNode> rest = [];
        AttributeMap? key = StatementKeys.FindKey(runner.FindTable(select).Schema, select.Where, rest);
        GetItemRequest get = key is not null && rest.Count == 0
            ? new GetItemRequest { TableName = select.Table, Key = key }
            : throw new ApiException(ApiErrors.StatementReadsByKey("ExecuteTransaction"));
        if (access.HasItemConditions && select.Paths.Count > 0) // policies see the attributes of a projection
        {
            ExpressionText text = new(get.ExpressionAttributeNames, []);
            get.ProjectionExpression =
                string.Join(", ", select.Paths.Select(static path => path.Top).Distinct().Select(text.Name));
        }

        return get;
    }

    private async ValueTask<Outcome<ExecuteTransactionResponse>> WriteAsync(
        StatementRunner runner, Statement[] statements, ExecuteTransactionRequest request, RequestAccess access,
        CancellationToken token)
    {
        TransactWriteItemsRequest write = new()
        {
            TransactItems =
            {
                statements.Select((one, at) => At(at, () => ActionOf(runner, one, request.TransactStatements[at]))),
            },
        };
        if (request.HasReturnConsumedCapacity)
        {
            write.ReturnConsumedCapacity = request.ReturnConsumedCapacity;
        }

        if (request.HasClientRequestToken)
        {
            write.ClientRequestToken = request.ClientRequestToken;
        }

        TransactWriteItemsResponse done = new();
        return await _write.ExecuteAsync(TransactionGrpcCodecs.Write, write, done, access, token) is { } error
            ? Explain(error, statements)
            : new ExecuteTransactionResponse { ConsumedCapacity = { done.ConsumedCapacity } };
    }

    /// <summary>An INSERT whose condition failed has met an item.</summary>
    private static ApiError Explain(ApiError error, Statement[] statements)
        => error.Reasons is { } reasons
            ? ApiErrors.TransactionCancelled([.. reasons.Select((reason, at) =>
                statements[at] is InsertStatement && reason.Code == "ConditionalCheckFailed"
                    ? Model.Errors.CancellationReason.Of(ApiErrors.DuplicateItem)
                    : reason)])
            : StatementErrors.Reword(error);

    private static TransactWriteItem ActionOf(
        StatementRunner runner, Statement statement, ParameterizedStatement request)
    {
        if (statement.Returning.Length > 0)
        {
            throw new ApiException(ApiErrors.StatementReturnsAlone);
        }

        TableSchema table = runner.FindTable(statement).Schema;
        TransactWriteItem action = statement switch
        {
            InsertStatement insert => new() { Put = StatementWrites.Insert(table, insert) },
            UpdateStatement update => new() { Update = StatementWrites.Update(table, update) },
            DeleteStatement delete => new() { Delete = StatementWrites.Delete(table, delete) },
            _ => new() { ConditionCheck = StatementWrites.Check(table, (SelectStatement)statement) },
        };
        if (request.HasReturnValuesOnConditionCheckFailure)
        {
            string returned = request.ReturnValuesOnConditionCheckFailure;
            _ = action.ActionCase switch
            {
                ActionCase.Put => action.Put.ReturnValuesOnConditionCheckFailure = returned,
                ActionCase.Update => action.Update.ReturnValuesOnConditionCheckFailure = returned,
                ActionCase.Delete => action.Delete.ReturnValuesOnConditionCheckFailure = returned,
                _ => action.ConditionCheck.ReturnValuesOnConditionCheckFailure = returned,
            };
        }

        return action;
    }
}
