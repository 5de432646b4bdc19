using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using StreamRecord = DynaCluster.Protocol.Api.StreamRecord;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>What a folder is filled with before another build opens it, half of it flushed, and whether all of that is
/// there. format-1.zip and the sets in Clusters/ hold exactly this, so what is written must not change.</summary>
internal sealed class FolderContents(AmazonDynamoDBClient client)
{
    public const string Orders = "orders";

    private const string Types = "types";
    private const string Dropped = "dropped";
    private const string Late = "late";
    private const string ByDate = "by-date";
    private const string ByState = "by-state";
    private const int FlushedOrders = 50;
    private const int AllOrders = 60;
    private const int Customers = 7;
    private const int ChangesOfOrders = 80;

    /// <summary>The service keeps changes for a day.</summary>
    private static readonly TimeSpan s_changesKept = TimeSpan.FromHours(23);

    /// <summary>The names of the tables that the folder has in addition.</summary>
    public IReadOnlyList<string> OtherTables { get; init; } = [];

    public IEnumerable<string> Tables => OtherTables.Concat([Late, Orders, Types]).Order(StringComparer.Ordinal);

    private static IEnumerable<Dictionary<string, AttributeValue>> ExpectedOrders =>
        from order in Enumerable.Range(0, AllOrders)
        where order >= FlushedOrders || order % 10 is not (8 or 9)
        select Order(order, order >= FlushedOrders || order % 5 == 0 ? 2 : 1);

    public async Task WriteFlushedPartAsync()
    {
        await CreateOrdersAsync();
        await Clients.CreateTableAsync(client, Dropped);
        await client.PutItemAsync(Dropped, new() { ["pk"] = new() { S = "gone with its table" } });
        await client.CreateTableAsync(new CreateTableRequest
        {
            TableName = Types,
            BillingMode = BillingMode.PAY_PER_REQUEST,
            AttributeDefinitions = [new("pk", ScalarAttributeType.B)],
            KeySchema = [new("pk", KeyType.HASH)],
        });
        await client.PutItemAsync(Types, AllTypes(1));
        for (int order = 0; order < FlushedOrders; order++)
        {
            await client.PutItemAsync(Orders, Order(order, 1));
            if (order % 10 == 9)
            {
                await client.DeleteItemAsync(Orders, Key(order));
            }
        }
    }

    public async Task WriteOtherPartAsync()
    {
        await client.DeleteTableAsync(Dropped);
        await Clients.CreateTableAsync(client, Late);
        await client.PutItemAsync(Types, AllTypes(2));
        for (int order = 0; order < AllOrders; order++)
        {
            if (order >= FlushedOrders || order % 5 == 0)
            {
                await client.PutItemAsync(Orders, Order(order, 2));
            }
            else if (order % 10 == 8)
            {
                await client.DeleteItemAsync(Orders, Key(order));
            }
        }

    }

    public async Task CheckAsync(DynaClient streams, CancellationToken token)
    {
        Assert.Equal(Tables, (await client.ListTablesAsync(token)).TableNames);
        Assert.Equal(
            Text([AllTypes(1), AllTypes(2)]),
            Text((await client.ScanAsync(new() { TableName = Types, ConsistentRead = true }, token)).Items));
        Assert.Equal(
            Text(ExpectedOrders),
            Text((await client.ScanAsync(new() { TableName = Orders, ConsistentRead = true }, token)).Items));
        foreach (IGrouping<string, Dictionary<string, AttributeValue>> customer in
            ExpectedOrders.GroupBy(static order => order["pk"].S))
        {
            Assert.Equal(
                customer.OrderBy(static order => order["date"].S, StringComparer.Ordinal).Select(Text),
                (await QueryAsync(ByDate, "pk", customer.Key)).Select(Text));
        }

        foreach (IGrouping<string, Dictionary<string, AttributeValue>> state in
            ExpectedOrders.GroupBy(static order => order["state"].S))
        {
            await CheckStateAsync(state.Key, Text(state));
        }

        TimeToLiveDescription expiry = (await client.DescribeTimeToLiveAsync(Orders, token)).TimeToLiveDescription;
        Assert.Equal((TimeToLiveStatus.ENABLED, "expires"), (expiry.TimeToLiveStatus, expiry.AttributeName));
        await CheckStreamAsync(streams, token);
    }

    /// <summary>Writes to what is there and takes that back: afterwards the contents are the same.</summary>
    public async Task WriteOnAsync()
    {
        await client.PutItemAsync(Orders, Order(AllOrders, 3));
        await CheckStateAsync("state 3", Text([Order(AllOrders, 3)]));
        await client.DeleteItemAsync(Orders, Key(AllOrders));
        await Clients.CreateTableAsync(client, Dropped);
        Assert.Equal(0, (await client.ScanAsync(new ScanRequest { TableName = Dropped })).Count);
        await client.DeleteTableAsync(Dropped);
    }

    private async Task CreateOrdersAsync()
    {
        Projection all = new() { ProjectionType = ProjectionType.ALL };
        await client.CreateTableAsync(new CreateTableRequest
        {
            TableName = Orders,
            BillingMode = BillingMode.PAY_PER_REQUEST,
            AttributeDefinitions =
            [
                new("pk", ScalarAttributeType.S), new("sk", ScalarAttributeType.N),
                new("date", ScalarAttributeType.S), new("state", ScalarAttributeType.S),
            ],
            KeySchema = [new("pk", KeyType.HASH), new("sk", KeyType.RANGE)],
            LocalSecondaryIndexes =
            [
                new()
                {
                    IndexName = ByDate, Projection = all,
                    KeySchema = [new("pk", KeyType.HASH), new("date", KeyType.RANGE)],
                },
            ],
            GlobalSecondaryIndexes =
            [
                new()
                {
                    IndexName = ByState, Projection = all,
                    KeySchema = [new("state", KeyType.HASH), new("date", KeyType.RANGE)],
                },
            ],
            StreamSpecification = new() { StreamEnabled = true, StreamViewType = StreamViewType.NEW_AND_OLD_IMAGES },
        });
        await Clients.WaitForActiveAsync(client, Orders);
        await client.UpdateTimeToLiveAsync(new UpdateTimeToLiveRequest
        {
            TableName = Orders,
            TimeToLiveSpecification = new() { Enabled = true, AttributeName = "expires" },
        });
    }

    /// <summary>Entries of the global index follow the table.</summary>
    private async Task CheckStateAsync(string state, string expected)
    {
        long begun = TimeProvider.System.GetTimestamp();
        string found;
        do
        {
            found = Text(await QueryAsync(ByState, "state", state));
        }
        while (found != expected && TimeProvider.System.GetElapsedTime(begun) < Eventually.Patience);
        Assert.Equal(expected, found);
    }

    /// <summary>A change that is made now is in the stream, behind all that are younger than a day.</summary>
    private async Task CheckStreamAsync(DynaClient streams, CancellationToken token)
    {
        TableDescription table = (await client.DescribeTableAsync(Orders, token)).Table;
        Assert.Equal(StreamViewType.NEW_AND_OLD_IMAGES, table.StreamSpecification.StreamViewType);
        string mark = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);
        Dictionary<string, AttributeValue> last = new(Key(0)) { ["pk"] = new() { S = mark } };
        await client.PutItemAsync(Orders, last, token);
        await client.DeleteItemAsync(Orders, last, token);
        bool areKept = TimeProvider.System.GetUtcNow() - table.CreationDateTime < s_changesKept;
        using CancellationTokenSource late = CancellationTokenSource.CreateLinkedTokenSource(token);
        late.CancelAfter(Eventually.Patience);
        HashSet<string> changes = [];
        bool isMarkFound = false;
        try
        {
            await foreach (StreamRecord record in streams.TailAsync(Orders, fromHorizon: true, late.Token))
            {
                isMarkFound |= record.Keys["pk"].S == mark;
                if (record.Keys["pk"].S != mark && record.Keys["sk"].N != Number(AllOrders).N)
                {
                    changes.Add(record.EventId);
                }

                if (isMarkFound && (!areKept || changes.Count >= ChangesOfOrders))
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // not all came in time
        }

        Assert.Fail($"The stream has {changes.Count} of {ChangesOfOrders} changes; the new one: {isMarkFound}");
    }

    private async Task<List<Dictionary<string, AttributeValue>>> QueryAsync(string index, string key, string value)
        => (await client.QueryAsync(new QueryRequest
        {
            TableName = Orders,
            IndexName = index,
            KeyConditionExpression = "#key = :value",
            ExpressionAttributeNames = new() { ["#key"] = key },
            ExpressionAttributeValues = new() { [":value"] = new() { S = value } },
        })).Items;

    private static Dictionary<string, AttributeValue> Key(int order) => new()
    {
        ["pk"] = new() { S = $"customer {order % Customers}" },
        ["sk"] = Number(order),
    };

    private static Dictionary<string, AttributeValue> Order(int order, int revision) => new(Key(order))
    {
        ["date"] = new() { S = string.Create(CultureInfo.InvariantCulture, $"{2026 - revision}-{order * 7 % 60:D2}") },
        ["state"] = new() { S = $"state {revision}" },
        ["expires"] = new() { N = "4102444800" }, // 2100
    };

    private static Dictionary<string, AttributeValue> AllTypes(int item) => new()
    {
        ["pk"] = Binary(0, 255, (byte)item),
        ["string"] = new() { S = "ä€𝄞\n\0" },
        ["empty"] = new() { S = "" },
        ["number"] = new() { N = "-12345678901234567890.123456789012345678" },
        ["binary"] = Binary(),
        ["bool"] = new() { BOOL = item == 1 },
        ["null"] = new() { NULL = true },
        ["strings"] = new() { SS = ["", "b", "a"] },
        ["numbers"] = new() { NS = ["1.5", "0", "-7"] },
        ["binaries"] = new() { BS = [new([1]), new([0, 0])] },
        ["list"] = new() { L = [Number(item), new() { L = [] }, new() { S = "x" }] },
        ["map"] = new() { M = new() { ["deep"] = new() { M = new() { ["er"] = Number(-item) } } } },
    };

    private static AttributeValue Number(int value) => new() { N = value.ToString(CultureInfo.InvariantCulture) };

    private static AttributeValue Binary(params byte[] bytes) => new() { B = new MemoryStream(bytes) };

    private static string Text(IEnumerable<Dictionary<string, AttributeValue>> items)
        => string.Join('\n', items.Select(Text).Order(StringComparer.Ordinal));

    private static string Text(Dictionary<string, AttributeValue> item)
        => "{" + string.Join(", ", item.OrderBy(static pair => pair.Key, StringComparer.Ordinal)
            .Select(static pair => $"{pair.Key}: {Text(pair.Value)}")) + "}";

    private static string Text(AttributeValue value) => value switch
    {
        { S: { } text } => $"S {text}",
        { N: { } number } => $"N {number}",
        { B: { } bytes } => $"B {Convert.ToHexString(bytes.ToArray())}",
        { BOOL: { } truth } => $"BOOL {truth}",
        { NULL: true } => "NULL",
        { SS: { Count: > 0 } texts } => $"SS {string.Join(' ', texts.Order(StringComparer.Ordinal))}",
        { NS: { Count: > 0 } numbers } => $"NS {string.Join(' ', numbers.Order(StringComparer.Ordinal))}",
        { BS: { Count: > 0 } all } =>
            $"BS {string.Join(' ', all.Select(static bytes => Convert.ToHexString(bytes.ToArray())).Order())}",
        { M: { } map } => $"M {Text(map)}",
        _ => $"L [{string.Join(", ", (value.L ?? []).Select(Text))}]",
    };
}
