using System.Collections.Concurrent;
using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>Every kind of request on items, with expressions and indexes, from several callers with a partition key
/// each: what each answer must be is known. Every request may be sent again by the SDK and then answers the
/// same.</summary>
internal sealed class MixedLoad(AmazonDynamoDBClient client, string table, int callers)
{
    private const int KeysOfCaller = 20;
    private const int BatchFrom = 1000;
    private const int BatchSize = 5;
    private const int BatchTurn = -1; // below every turn that is taken
    private const string LocalIndex = "by-turn";
    private const string GlobalIndex = "by-owner";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<(string Owner, int Key), int> _expected = new();
    private int _requests;

    public ConcurrentQueue<string> Failures { get; } = new();

    /// <summary>The beginning of its partition keys.</summary>
    public string Owner { get; init; } = "c";

    public int Requests => _requests;

    public async Task CreateTableAsync()
    {
        Projection all = new() { ProjectionType = ProjectionType.ALL };
        await client.CreateTableAsync(new CreateTableRequest
        {
            TableName = table,
            BillingMode = BillingMode.PAY_PER_REQUEST,
            AttributeDefinitions =
            [
                new("pk", ScalarAttributeType.S), new("sk", ScalarAttributeType.N),
                new("turn", ScalarAttributeType.N), new("owner", ScalarAttributeType.S),
            ],
            KeySchema = [new("pk", KeyType.HASH), new("sk", KeyType.RANGE)],
            LocalSecondaryIndexes =
            [
                new()
                {
                    IndexName = LocalIndex, Projection = all,
                    KeySchema = [new("pk", KeyType.HASH), new("turn", KeyType.RANGE)],
                },
            ],
            GlobalSecondaryIndexes =
            [
                new() { IndexName = GlobalIndex, Projection = all, KeySchema = [new("owner", KeyType.HASH)] },
            ],
        });
        await Clients.WaitForActiveAsync(client, table);
    }

    public Task RunAsync(CancellationToken token)
        => Task.WhenAll(Enumerable.Range(0, callers).Select(caller => CallAsync(
            string.Create(CultureInfo.InvariantCulture, $"{Owner}{caller}"), token)));

    /// <summary>Nothing is missing and nothing is there that nobody wrote: in the table now, in the global index
    /// soon.</summary>
    public async Task CheckAsync()
    {
        foreach (string owner in _expected.Keys.Select(static key => key.Owner).Distinct())
        {
            string expected = Text(_expected.Where(pair => pair.Key.Owner == owner)
                .Select(static pair => (pair.Key.Key, pair.Value)));
            await StepAsync($"the items of {owner}", expected, async () => Text(await QueryAsync(
                new() { ConsistentRead = true, KeyConditionExpression = "pk = :owner" }, owner)));
            long begun = TimeProvider.System.GetTimestamp();
            string indexed = "";
            while (indexed != expected && TimeProvider.System.GetElapsedTime(begun) < Eventually.Patience)
            {
                indexed = Text(await QueryAsync(
                    new() { IndexName = GlobalIndex, KeyConditionExpression = "#owner = :owner" }, owner));
            }

            await StepAsync($"the index entries of {owner}", expected, () => Task.FromResult(indexed));
        }
    }

    private async Task CallAsync(string owner, CancellationToken token)
    {
        for (int turn = 0; !token.IsCancellationRequested; turn++)
        {
            int key = turn % KeysOfCaller;
            await WriteAsync(owner, key, turn);
            await ReadAsync(owner, key, turn);
            await BatchAsync(owner, BatchFrom + (key * BatchSize));
            await Task.Delay(s_pause, TimeProvider.System, CancellationToken.None);
        }
    }

    private async Task WriteAsync(string owner, int key, int turn)
    {
        Dictionary<string, AttributeValue> values = new() { [":turn"] = Number(turn) };
        await StepAsync($"PutItem {owner} {key}", "", async () =>
        {
            await client.PutItemAsync(new PutItemRequest
            {
                TableName = table,
                Item = Item(owner, key, turn - 1),
                ConditionExpression = "attribute_not_exists(pk) OR turn < :turn",
                ExpressionAttributeValues = values,
            });
            return "";
        });
        await StepAsync($"UpdateItem {owner} {key}", Text([(key, turn)]), async () => Text([
            (await client.UpdateItemAsync(new UpdateItemRequest
            {
                TableName = table, Key = Key(owner, key),
                UpdateExpression = "SET turn = :turn, notes.latest = :turn REMOVE rest",
                ConditionExpression = "attribute_exists(pk) AND size(notes) > :zero",
                ExpressionAttributeValues = new(values) { [":zero"] = Number(0) },
                ReturnValues = ReturnValue.ALL_NEW,
            })).Attributes,
        ]));
        _expected[(owner, key)] = turn;
    }

    private async Task ReadAsync(string owner, int key, int turn)
    {
        string expected = Text([(key, turn)]);
        await StepAsync($"GetItem {owner} {key}", expected, async () => Text([
            (await client.GetItemAsync(new GetItemRequest
            {
                TableName = table, Key = Key(owner, key), ConsistentRead = true, ProjectionExpression = "sk, turn",
            })).Item,
        ]));
        await StepAsync($"Query {owner} {turn}", expected, async () => Text(await QueryAsync(
            new()
            {
                ConsistentRead = true,
                KeyConditionExpression = "pk = :owner AND sk BETWEEN :low AND :high",
                FilterExpression = "turn = :turn AND notes.latest = :turn",
                ProjectionExpression = "sk, turn",
                ExpressionAttributeValues = new()
                {
                    [":low"] = Number(0),
                    [":high"] = Number(BatchFrom - 1),
                    [":turn"] = Number(turn),
                },
            },
            owner)));
        await StepAsync($"Query of {LocalIndex} {owner} {turn}", expected, async () => Text(await QueryAsync(
            new()
            {
                IndexName = LocalIndex,
                ConsistentRead = true,
                ScanIndexForward = false,
                Limit = 1,
                KeyConditionExpression = "pk = :owner AND turn >= :turn",
                ExpressionAttributeValues = new() { [":turn"] = Number(turn) },
            },
            owner)));
        await StepAsync($"Scan {owner}", "", async () =>
        {
            await client.ScanAsync(new ScanRequest { TableName = table, Segment = key % 4, TotalSegments = 4 });
            return "";
        });
    }

    /// <summary>Some items that come together, of which one goes again.</summary>
    private async Task BatchAsync(string owner, int first)
    {
        int[] keys = [.. Enumerable.Range(first, BatchSize)];
        await StepAsync($"BatchWriteItem {owner} {first}", "", async () =>
        {
            Dictionary<string, List<WriteRequest>> left = new()
            {
                [table] = [.. keys.Select(key => new WriteRequest(new PutRequest(Item(owner, key, BatchTurn))))],
            };
            while (left is { Count: > 0 })
            {
                left = (await client.BatchWriteItemAsync(left)).UnprocessedItems;
            }

            return "";
        });
        await StepAsync($"DeleteItem {owner} {first}", "", async () =>
        {
            await client.DeleteItemAsync(table, Key(owner, first));
            return "";
        });
        foreach (int key in keys[1..])
        {
            _expected[(owner, key)] = BatchTurn;
        }

        string expected = Text(keys[1..].Select(static key => (key, BatchTurn)));
        await StepAsync($"BatchGetItem {owner} {first}", expected, async () =>
        {
            List<Dictionary<string, AttributeValue>> found = [];
            Dictionary<string, KeysAndAttributes> left = new()
            {
                [table] = new() { ConsistentRead = true, Keys = [.. keys.Select(key => Key(owner, key))] },
            };
            while (left is { Count: > 0 })
            {
                BatchGetItemResponse answer = await client.BatchGetItemAsync(left);
                found.AddRange(answer.Responses.GetValueOrDefault(table) ?? []);
                left = answer.UnprocessedKeys;
            }

            return Text(found);
        });
    }

    private async Task<List<Dictionary<string, AttributeValue>>> QueryAsync(QueryRequest request, string owner)
    {
        request.TableName = table;
        request.ExpressionAttributeValues = new(request.ExpressionAttributeValues ?? [])
        {
            [":owner"] = new() { S = owner },
        };
        if (request.KeyConditionExpression.Contains("#owner", StringComparison.Ordinal))
        {
            request.ExpressionAttributeNames = new() { ["#owner"] = "owner" };
        }

        return (await client.QueryAsync(request)).Items;
    }

    private async Task StepAsync(string what, string expected, Func<Task<string>> ask)
    {
        Interlocked.Increment(ref _requests);
        try
        {
            string answer = await ask();
            if (answer != expected)
            {
                Failures.Enqueue($"{what}: {answer} in place of {expected}");
            }
        }
        catch (Exception e) when (Clients.IsFailure(e))
        {
            Failures.Enqueue($"{what}: {e.GetType().Name} {e.Message}");
        }
    }

    private static Dictionary<string, AttributeValue> Key(string owner, int key)
        => new() { ["pk"] = new() { S = owner }, ["sk"] = Number(key) };

    private static Dictionary<string, AttributeValue> Item(string owner, int key, int turn) => new(Key(owner, key))
    {
        ["owner"] = new() { S = owner },
        ["turn"] = Number(turn),
        ["notes"] = new() { M = new() { ["first"] = Number(turn) } },
        ["rest"] = new() { B = new MemoryStream([1, 2, 3]) },
    };

    private static AttributeValue Number(int value) => new() { N = Text(value) };

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);

    private static string Text(IEnumerable<Dictionary<string, AttributeValue>?> items)
        => Text(items.Select(static item => item is null
            ? (-1, -1)
            : (int.Parse(item["sk"].N, CultureInfo.InvariantCulture),
                int.Parse(item["turn"].N, CultureInfo.InvariantCulture))));

    private static string Text(IEnumerable<(int Key, int Turn)> items)
        => string.Join(' ', items.OrderBy(static item => item.Key).Select(static item => $"{item.Key}:{item.Turn}"));
}
