using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>Sends every item operation, and sums the ConsumedCapacity of the responses.</summary>
internal sealed class RequestMix
{
    private static readonly ReturnConsumedCapacity s_total = ReturnConsumedCapacity.TOTAL;

    private int _round;

    /// <summary>By operation.</summary>
    public SortedDictionary<string, double> Units { get; } = new(StringComparer.Ordinal);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task SendAsync(CapacityTable table)
    {
        string[] keys = [.. Enumerable.Range(0, 4).Select(i => $"{_round}-{i}")];
        _round++;
        await WriteAsync(table, keys);
        await ReadAsync(table, keys);
        await ExecuteAsync(table, keys);
        Add("DeleteItem", (await table.Sdk.DeleteItemAsync(
            new DeleteItemRequest(table.Name, Key(keys[0])) { ReturnConsumedCapacity = s_total }, Token))
                .ConsumedCapacity);
    }

    private async Task WriteAsync(CapacityTable table, string[] keys)
    {
        (AmazonDynamoDBClient sdk, string name) = (table.Sdk, table.Name);
        PutItemRequest put = new(name, Item(keys[0], 1, 5000, isIndexed: true)) { ReturnConsumedCapacity = s_total };
        Add("PutItem", (await sdk.PutItemAsync(put, Token)).ConsumedCapacity);
        UpdateItemRequest update =
            new(name, Key(keys[0]), null) { UpdateExpression = "SET g = pk", ReturnConsumedCapacity = s_total };
        Add("UpdateItem", (await sdk.UpdateItemAsync(update, Token)).ConsumedCapacity);
        BatchWriteItemRequest batch = new(
            new() { [name] = [.. keys.Select(key => new WriteRequest(new PutRequest(Item(key, 2, 1500, true))))] })
        {
            ReturnConsumedCapacity = s_total,
        };
        Add("BatchWriteItem", (await sdk.BatchWriteItemAsync(batch, Token)).ConsumedCapacity);
        TransactWriteItemsRequest transaction = new()
        {
            TransactItems = [.. keys.Select(key => table.PutAction(key, 3, isIndexed: true))],
            ClientRequestToken = $"{name}-{keys[0]}",
            ReturnConsumedCapacity = s_total,
        };
        Add("TransactWriteItems", (await sdk.TransactWriteItemsAsync(transaction, Token)).ConsumedCapacity);
        Add("TransactWriteItems", (await sdk.TransactWriteItemsAsync(transaction, Token)).ConsumedCapacity); // reads
    }

    private async Task ReadAsync(CapacityTable table, string[] keys)
    {
        (AmazonDynamoDBClient sdk, string name) = (table.Sdk, table.Name);
        foreach (string? index in (string?[])[null, Gsi])
        {
            GetItemRequest get = new(name, Key(keys[0]), index is null) { ReturnConsumedCapacity = s_total };
            Add("GetItem", (await sdk.GetItemAsync(get, Token)).ConsumedCapacity);
            QueryRequest query = table.Query(keys[0], index);
            query.ReturnConsumedCapacity = s_total;
            Add("Query", (await sdk.QueryAsync(query, Token)).ConsumedCapacity);
            ScanRequest scan = new(name) { IndexName = index, ReturnConsumedCapacity = s_total };
            Add("Scan", (await sdk.ScanAsync(scan, Token)).ConsumedCapacity);
        }

        BatchGetItemRequest batch = new(new() { [name] = new() { Keys = [.. keys.Select(static key => Key(key))] } })
        {
            ReturnConsumedCapacity = s_total,
        };
        Add("BatchGetItem", (await sdk.BatchGetItemAsync(batch, Token)).ConsumedCapacity);
        TransactGetItemsRequest transaction = new()
        {
            TransactItems =
                [.. keys.Select(key => new TransactGetItem { Get = new() { TableName = name, Key = Key(key) } })],
            ReturnConsumedCapacity = s_total,
        };
        Add("TransactGetItems", (await sdk.TransactGetItemsAsync(transaction, Token)).ConsumedCapacity);
    }

    private async Task ExecuteAsync(CapacityTable table, string[] keys)
    {
        (AmazonDynamoDBClient sdk, string name) = (table.Sdk, $"\"{table.Name}\"");
        foreach (string statement in (string[])
        [
            $"SELECT * FROM {name} WHERE pk IN ['{keys[0]}', 'absent', '{keys[1]}']", $"SELECT pk FROM {name}",
            $"SELECT * FROM {name}.\"{Gsi}\" WHERE g = 'all'",
            $"INSERT INTO {name} VALUE {{'pk': '{keys[0]}', 'sk': 4}}",
            $"DELETE FROM {name} WHERE pk = '{keys[0]}' AND sk = 4",
        ])
        {
            ExecuteStatementRequest request = new() { Statement = statement, ReturnConsumedCapacity = s_total };
            request.Limit = statement.Contains(" IN ") ? 2 : null;
            do
            {
                ExecuteStatementResponse page = await sdk.ExecuteStatementAsync(request, Token);
                Add("ExecuteStatement", page.ConsumedCapacity);
                request.NextToken = page.NextToken;
            }
            while (request.NextToken is not null);
        }

        foreach (string start in (string[])[$"UPDATE {name} SET v = 1", $"SELECT * FROM {name}"])
        {
            string[] texts = [.. keys.Select(key => $"{start} WHERE pk = '{key}' AND sk = 2")];
            BatchExecuteStatementRequest batch = new() { ReturnConsumedCapacity = s_total };
            batch.Statements = [.. texts.Select(static text => new BatchStatementRequest { Statement = text })];
            Add("BatchExecuteStatement", (await sdk.BatchExecuteStatementAsync(batch, Token)).ConsumedCapacity);
            ExecuteTransactionRequest all = new() { ReturnConsumedCapacity = s_total };
            all.TransactStatements = [.. texts.Select(static text => new ParameterizedStatement { Statement = text })];
            Add("ExecuteTransaction", (await sdk.ExecuteTransactionAsync(all, Token)).ConsumedCapacity);
        }
    }

    private void Add(string operation, params IEnumerable<ConsumedCapacity> consumed)
        => Units[operation] = Units.GetValueOrDefault(operation) + consumed.Sum(static one => one.CapacityUnits ?? 0);
}
