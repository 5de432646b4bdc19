using System.Buffers;
using System.Text.Json;
using DynaCluster.Files.Json;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Codecs;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Imports;
using DynaCluster.Router.Ranges;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Seeding;

/// <summary>Runs the router's operations for the server itself, without authorization. Each method gives up after the
/// request deadline with a <see cref="SeedException"/>.</summary>
internal sealed class LocalCalls(RouterContext context, OperationTable operations)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(10);

    public TableEntry? Find(string table) => context.FindTable(Rights.Unchecked("DescribeTable"), table);

    /// <param name="harmless">A type of error that counts as success.</param>
    /// <returns>Null after the harmless error.</returns>
    public async Task<IMessage?> CallAsync<TOperation>(IMessage request, string? harmless, CancellationToken token)
        where TOperation : DynamoOperation
    {
        TOperation operation = operations.Served<TOperation>();
        Outcome<IMessage> answer = default;
        await RetryAsync(operation.Name, async limit =>
        {
            answer = await operation.AnswerAsync(request, Rights.Unchecked(operation.Name), limit);
            return answer.Error?.Type == harmless ? null : answer.Error;
        }, token);
        return answer.Error is null ? answer.Value : null;
    }

    public async Task WriteAsync(TableSchema table, IEnumerable<LoadRow> rows, CancellationToken token)
    {
        TableLoader loader = new(context);
        foreach (LoadRow[] some in rows.Chunk(TableLoader.WritesAtOnce))
        {
            await RetryAsync($"Writing to {table.Name}", limit => loader.SeedAsync(table, some, limit), token);
        }
    }

    public async Task DeleteItemsAsync(TableSchema table, CancellationToken token)
    {
        ScanRequest request = new()
        {
            TableName = table.Name,
            ConsistentRead = true,
            ProjectionExpression = table.SortKey is null ? "#p" : "#p, #s",
            ExpressionAttributeNames = { ["#p"] = table.PartitionKey.Name },
        };
        if (table.SortKey is { } sort)
        {
            request.ExpressionAttributeNames["#s"] = sort.Name;
        }

        do
        {
            ScanResponse page = new();
            await RetryAsync($"Reading {table.Name}", async limit => await operations.Served<ScanOperation>()
                .ExecuteAsync(ReadGrpcCodecs.Scan, request, page = new(), Rights.Unchecked("Scan"), limit), token);
            await WriteAsync(table, page.Items.Select(DeletionOf), token);
            request.ExclusiveStartKey = page.LastEvaluatedKey;
        }
        while (request.ExclusiveStartKey is { Values.Count: > 0 });
    }

    /// <summary>Repeats an idempotent step while its table is busy or the cluster is unavailable.</summary>
    public async Task RetryAsync(string step, Func<CancellationToken, Task<ApiError?>> attempt, CancellationToken token)
    {
        using CancellationTokenSource deadline = new(context.Options.RequestDeadline, context.Time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(token, deadline.Token);
        ApiError? error = null;
        try
        {
            while ((error = await attempt(limit.Token)) is { Status: >= 500 } or
                {
                    Type: "ResourceInUseException" or "BackupInUseException" or "ThrottlingException"
                        or "ProvisionedThroughputExceededException",
                })
            {
                await Task.Delay(s_pause, context.Time, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new SeedException($"{step} timed out. Check dyna status, and try again. {error?.Message}");
        }

        if (error is not null)
        {
            throw new SeedException($"{step} failed: {error.Message}");
        }
    }

    /// <param name="isReached">Gets null if the table does not exist.</param>
    public Task WaitAsync(string table, Func<TableDefinition?, bool> isReached, CancellationToken token)
        => RetryAsync($"Waiting for the table {table}", async limit =>
        {
            while (context.Catalog.Replaced is var next && !isReached(Find(table)?.Definition))
            {
                await next.WaitAsync(limit);
            }

            return null;
        }, token);

    private static LoadRow DeletionOf(AttributeMap key)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes))
        {
            ItemJson.Write(key, JsonStyle.Typed, json);
        }

        return new LoadRow { Json = UnsafeByteOperations.UnsafeWrap(bytes.WrittenMemory), Deletes = true };
    }
}
