using System.Text.Json.Nodes;
using DynaCluster.Model.Errors;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// A client of DynamoDB's JSON API, which its node's router serves. It has partition keys of its own, sends one request
/// at a time, and checks every response against a model: no acknowledged write is lost, rejections and returned items
/// are right, and a write with an unknown outcome may or may not take effect.
/// </summary>
public sealed class RowClient(SimulatedCluster cluster, string table, Connection connection, RunReport report, int id)
{
    private const string ValueIndex = "by-value";
    private const int PartitionCount = 2;
    private const int SortCount = 4;
    private const int PageRowsMax = 3;
    private const int BatchKeysMax = 4;
    private const int SegmentsMax = 3;

    private readonly Dictionary<RowKey, RowModel> _models = [];
    private readonly Random _random = cluster.World.Random;
    private long _values;

    public async Task RunAsync(int operations)
    {
        for (int at = 0; at < operations; at++)
        {
            await connection.PauseAsync();
            await OperateAsync();
            report.OperationCount++;
        }
    }

    /// <summary>The table and its index must have everything that the client wrote, and nothing else.</summary>
    public async Task CheckAllAsync()
    {
        for (int partition = 0; partition < PartitionCount; partition++)
        {
            await QueryAsync(PartitionName(partition), index: null);
            await QueryAsync(PartitionName(partition), ValueIndex);
        }

        await ScanAsync();
    }

    /// <summary>Whether an error promises that the request changed nothing and may be retried.</summary>
    private static bool IsNotApplied(ApiError error) => error.Status == 503 || ApiErrors.IsThrottling(error.Type);

    private Task OperateAsync()
    {
        RowKey key = RandomKey();
        return _random.Next(23) switch
        {
            < 6 => WriteAsync("PutItem", key, RowModel.Put),
            < 11 => WriteAsync("UpdateItem", key, RowModel.Update),
            < 14 => WriteAsync("DeleteItem", key, static (_, _) => null),
            < 16 => GetAsync(key),
            < 18 => WriteBatchAsync(),
            18 => GetBatchAsync(),
            19 => QueryAsync(key.Partition, index: null),
            20 => QueryAsync(key.Partition, ValueIndex),
            _ => ScanAsync(),
        };
    }

    private RowKey RandomKey() => new(PartitionName(_random.Next(PartitionCount)), _random.Next(SortCount));

    private RowKey[] RandomKeys() => [.. Enumerable.Range(0, BatchKeysMax).Select(_ => RandomKey()).Distinct()];

    private long NextValue() => ((long)id * 1_000_000) + ++_values;

    private async Task WriteAsync(string operation, RowKey key, Func<Row?, long, Row?> effect)
    {
        (long value, RowModel model) = (NextValue(), ModelOf(key));
        (string? text, long? x, Func<Row?, bool> condition) = RandomCondition(model);
        NodeLife? router = connection.Life;
        (ApiError? error, JsonNode body) = await connection.CallAsync(operation, Write(operation, key, value, text, x));
        if (error is null)
        {
            report.AcknowledgedCount++;
            Row? image = RowJson.RowOf(body["Attributes"]);
            bool isUpdate = operation == "UpdateItem";
            bool isRight = isUpdate
                ? model.SawAny(old => condition(old) && effect(old, value) == image)
                : model.Saw(image) && condition(image);
            Check(isRight, key, $"{operation} \"{text}\" returned {image}", model);
            model.Wrote(isUpdate ? image : effect(image, value));
            await ReadOwnWriteAsync(key, router);
        }
        else if (error.Type == "ConditionalCheckFailedException")
        {
            Row? found = RowTable.RowOf(ByteString.CopyFrom(error.Item.Span));
            Check(model.Saw(found) && !condition(found), key, $"rejected \"{text}\" on {found}", model);
        }
        else if (MayBeApplied(error))
        {
            model.MayHaveWritten(condition, row => effect(row, value));
        }
    }

    private string Write(string operation, RowKey key, long value, string? condition, long? x)
    {
        JsonObject values = x is null ? [] : new() { [":x"] = RowJson.Number(x.Value) };
        JsonObject request = new()
        {
            ["TableName"] = table,
            [operation == "PutItem" ? "Item" : "Key"] =
                operation == "PutItem" ? RowJson.Item(key, value) : RowJson.Key(key),
            ["ConditionExpression"] = condition,
            ["ReturnValues"] = "ALL_OLD",
            ["ReturnValuesOnConditionCheckFailure"] = "ALL_OLD",
        };
        if (operation == "UpdateItem")
        {
            (request["UpdateExpression"], request["ReturnValues"]) = ("SET v = :v ADD n :n", "ALL_NEW");
            (values[":v"], values[":n"]) = (RowJson.Number(value), RowJson.Number(1));
        }

        request["ExpressionAttributeValues"] = values.Count > 0 ? values : null;
        return request.ToJsonString();
    }

    private bool MayBeApplied(ApiError error)
    {
        if (IsNotApplied(error))
        {
            return false;
        }

        if (error.Status < 500)
        {
            report.Find(Checker.None, $"client {id}: a write was rejected with {error.Type} {error.Message}");
        }

        report.UnknownCount++;
        return true;
    }

    /// <summary>An eventually consistent read shows the writes that the same process has acknowledged.</summary>
    private async Task ReadOwnWriteAsync(RowKey key, NodeLife? router)
    {
        if (!cluster.Forms.HasController || connection.Life != router || _random.Next(2) == 0)
        {
            return;
        }

        (ApiError? error, JsonNode body) = await connection.CallAsync("GetItem", Get(key, isConsistent: false));
        if (error is null && connection.Life == router)
        {
            Row? row = RowJson.RowOf(body["Item"]);
            Check(ModelOf(key).Saw(row), key, $"an eventually consistent read showed {row}", ModelOf(key));
        }
    }

    private async Task WriteBatchAsync()
    {
        (RowKey Key, Row? Row)[] writes =
            [.. RandomKeys().Select(key => (key, _random.Next(4) == 0 ? null : RowModel.Put(null, NextValue())))];
        JsonArray requests = [.. writes.Select(static write => write.Row is { } row
            ? new JsonObject { ["PutRequest"] = new JsonObject { ["Item"] = RowJson.Item(write.Key, row.Value) } }
            : new JsonObject { ["DeleteRequest"] = new JsonObject { ["Key"] = RowJson.Key(write.Key) } })];
        (ApiError? error, JsonNode body) = await connection.CallAsync("BatchWriteItem", Batch(requests));
        if (error is not null && !MayBeApplied(error))
        {
            return;
        }

        RowKey[] unprocessed = [.. RowJson.ElementsOf(body["UnprocessedItems"]?[table])
            .Select(static one => RowJson.KeyOf(one["PutRequest"]?["Item"] ?? one["DeleteRequest"]!["Key"]!))];
        foreach ((RowKey key, Row? row) in writes.Where(write => !unprocessed.Contains(write.Key)))
        {
            if (error is null)
            {
                report.AcknowledgedCount++;
                ModelOf(key).Wrote(row);
            }
            else
            {
                ModelOf(key).MayHaveWritten(static _ => true, _ => row);
            }
        }
    }

    private async Task GetBatchAsync()
    {
        RowKey[] keys = RandomKeys();
        JsonObject reads = new() { ["Keys"] = new JsonArray([.. keys.Select(RowJson.Key)]), ["ConsistentRead"] = true };
        JsonNode body = (await connection.ReadAsync("BatchGetItem", Batch(reads))).Body;
        Dictionary<RowKey, Row?> rows =
            RowJson.ElementsOf(body["Responses"]?[table]).ToDictionary(RowJson.KeyOf, RowJson.RowOf);
        foreach (RowKey key in
            keys.Except(RowJson.ElementsOf(body["UnprocessedKeys"]?[table]?["Keys"]).Select(RowJson.KeyOf)))
        {
            Row? row = rows.GetValueOrDefault(key);
            Check(ModelOf(key).Saw(row), key, $"a batch read {row}", ModelOf(key));
        }
    }

    private string Batch(JsonNode requests)
        => new JsonObject { ["RequestItems"] = new JsonObject { [table] = requests } }.ToJsonString();

    private string Get(RowKey key, bool isConsistent)
        => new JsonObject { ["TableName"] = table, ["Key"] = RowJson.Key(key), ["ConsistentRead"] = isConsistent }
            .ToJsonString();

    private (string? Text, long? X, Func<Row?, bool> Holds) RandomCondition(RowModel model)
    {
        Row?[] possible = [.. model.Possible];
        long x = possible[_random.Next(possible.Length)]?.Value ?? 0;
        return _random.Next(6) switch
        {
            0 => ("attribute_exists(pk)", null, row => row is not null),
            1 => ("attribute_not_exists(pk)", null, row => row is null),
            2 => ("v = :x", x, row => row?.Value == x),
            3 => ("v <> :x", x, row => row?.Value != x),
            _ => (null, null, static _ => true),
        };
    }

    private async Task GetAsync(RowKey key)
    {
        Row? row = RowJson.RowOf((await connection.ReadAsync("GetItem", Get(key, isConsistent: true))).Body["Item"]);
        Check(ModelOf(key).Saw(row), key, $"read {row}", ModelOf(key));
    }

    private async Task QueryAsync(string partition, string? index)
    {
        Dictionary<RowKey, Row> seen = [];
        await WalkAsync("Query", seen, new JsonObject
        {
            ["IndexName"] = index,
            ["KeyConditionExpression"] = "pk = :pk",
            ["ExpressionAttributeValues"] = new JsonObject { [":pk"] = RowJson.Text(partition) },
            ["ScanIndexForward"] = _random.Next(2) == 0,
        });
        CheckSeen(seen, index is null ? "query" : "query of the index", partition, index is not null);
    }

    private async Task ScanAsync()
    {
        Dictionary<RowKey, Row> seen = [];
        int segments = _random.Next(1, SegmentsMax + 1);
        for (int segment = 0; segment < segments; segment++)
        {
            await WalkAsync("Scan", seen, new JsonObject { ["Segment"] = segment, ["TotalSegments"] = segments });
        }

        for (int partition = 0; partition < PartitionCount; partition++)
        {
            CheckSeen(seen, "scan", PartitionName(partition), isIndex: false);
        }
    }

    /// <summary>Follows LastEvaluatedKey to the last page.</summary>
    private async Task WalkAsync(string operation, Dictionary<RowKey, Row> seen, JsonObject request)
    {
        (request["TableName"], request["ConsistentRead"]) = (table, true);
        request["Limit"] = _random.Next(PageRowsMax + 1) is > 0 and var limit ? limit : null;
        do
        {
            JsonNode page = (await connection.ReadAsync(operation, request.ToJsonString())).Body;
            foreach (JsonNode item in RowJson.ElementsOf(page["Items"]))
            {
                RowKey key = RowJson.KeyOf(item);
                bool isRight = seen.TryAdd(key, RowJson.RowOf(item)!) || MayMove(key, request["IndexName"] is not null);
                Check(isRight, key, $"{operation} returned it twice");
            }

            request["ExclusiveStartKey"] = page["LastEvaluatedKey"]?.DeepClone();
        }
        while (request["ExclusiveStartKey"] is not null);
    }

    private void CheckSeen(Dictionary<RowKey, Row> seen, string how, string partition, bool isIndex)
    {
        for (int sort = 0; sort < SortCount; sort++)
        {
            RowKey key = new(partition, sort);
            Row? row = seen.GetValueOrDefault(key);
            bool isMissed = row is null && MayMove(key, isIndex);
            Check(isMissed || ModelOf(key).Saw(row), key, $"{how} showed {row}", ModelOf(key));
        }
    }

    /// <summary>The pages of an index are read at different times, so a write that is still under way can move its row
    /// from an unread page to one that was read, or back.</summary>
    private bool MayMove(RowKey key, bool isIndex) => isIndex && !ModelOf(key).IsCertain;

    private void Check(bool right, RowKey key, string what, RowModel? model = null)
    {
        if (!right)
        {
            string expected = model is null ? "" : $"; possible: {string.Join(" or ", model.Possible)}";
            report.Find(Checker.Rows, $"client {id}, {key.Partition}/{key.Sort}: {what}{expected}");
        }
    }

    private RowModel ModelOf(RowKey key)
    {
        if (!_models.TryGetValue(key, out RowModel? model))
        {
            model = new RowModel(cluster.Forms.MayReorder);
            _models.Add(key, model);
        }

        return model;
    }

    private string PartitionName(int partition) => $"{id}-{partition}";
}
