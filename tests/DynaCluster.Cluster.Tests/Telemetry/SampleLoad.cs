using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;

namespace DynaCluster.Cluster.Tests.Telemetry;

/// <summary>A little of all that is measured, on the table of <see cref="RegionPair"/>.</summary>
internal sealed class SampleLoad(AmazonDynamoDBClient client)
{
    private const string Table = RegionPair.Table;
    private const string VectorTable = "points";

    private int _turn;

    /// <summary>Gives the table a time to live and a global index, and creates one whose writes wait for its
    /// vector index.</summary>
    public async Task PrepareAsync()
    {
        await CreateVectorTableAsync();
        await client.UpdateTimeToLiveAsync(new()
        {
            TableName = Table,
            TimeToLiveSpecification = new() { AttributeName = "expires", Enabled = true },
        });
        await Clients.WaitForActiveAsync(client, Table);
        CreateGlobalSecondaryIndexAction index = new()
        {
            IndexName = "by-value",
            KeySchema = [new("v", KeyType.HASH)],
            Projection = new() { ProjectionType = ProjectionType.ALL },
        };
        await client.UpdateTableAsync(new UpdateTableRequest
        {
            TableName = Table,
            AttributeDefinitions = [new("v", ScalarAttributeType.S)],
            GlobalSecondaryIndexUpdates = [new() { Create = index }],
        });
    }

    public async Task TurnAsync()
    {
        string key = $"k{_turn++}";
        Dictionary<string, AttributeValue> item = RegionPair.Item(key, "value");
        item["expires"] = new() { N = $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - 1}" };
        await client.PutItemAsync(Table, item);
        await client.GetItemAsync(Table, RegionPair.Key(key));
        await client.ExecuteStatementAsync(new() { Statement = $"SELECT * FROM {Table} WHERE pk = '{key}'" });
        List<AttributeValue> vector = [new() { N = "1" }];
        await client.PutItemAsync(VectorTable, new(RegionPair.Key(key)) { ["emb"] = new() { L = vector } });
        await client.SearchVectorsAsync(
            new() { TableName = VectorTable, IndexName = "near", SearchVector = vector, TopK = 1 });
        string stream = (await client.DescribeTableAsync(Table)).Table.LatestStreamArn;
        JsonNode? described = await AskStreamsAsync("DescribeStream", new() { ["StreamArn"] = stream });
        JsonNode? iterator = await AskStreamsAsync("GetShardIterator", new()
        {
            ["StreamArn"] = stream,
            ["ShardId"] = (string?)described?["StreamDescription"]?["Shards"]?[0]?["ShardId"],
            ["ShardIteratorType"] = "LATEST",
        });
        await AskStreamsAsync("GetRecords", Assert.IsType<JsonObject>(iterator));
    }

    private async Task CreateVectorTableAsync()
    {
        VectorIndex index = new()
        {
            IndexName = "near",
            VectorAttribute = new() { AttributeName = "emb" },
            Dimensions = 1,
            DistanceFunction = "EUCLIDEAN",
            Projection = new() { ProjectionType = ProjectionType.KEYS_ONLY },
        };
        await client.CreateTableAsync(new CreateTableRequest(VectorTable, [new("pk", KeyType.HASH)])
        {
            AttributeDefinitions = [new("pk", ScalarAttributeType.S)],
            BillingMode = BillingMode.PAY_PER_REQUEST,
            VectorIndexes = [index],
            Tags = [new() { Key = "dynacluster:consistent-indexes", Value = "on" }],
        });
        await Clients.WaitForActiveAsync(client, VectorTable);
    }

    private async Task<JsonNode?> AskStreamsAsync(string operation, JsonObject request)
    {
        using HttpClient http = new();
        using StringContent content = new(request.ToJsonString(), null, "application/x-amz-json-1.0");
        content.Headers.Add("X-Amz-Target", "DynamoDBStreams_20120810." + operation);
        using HttpResponseMessage answer = await http.PostAsync(client.Config.ServiceURL, content);
        return JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
    }
}
