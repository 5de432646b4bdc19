using System.Text.Json.Nodes;
using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench.Changes;

/// <summary>A table with one GSI, and puts of 1 KB through all nodes, each of which changes an index entry.</summary>
internal sealed class IndexedTable(Target cluster, string name) : IDisposable
{
    private const int Keys = 2000;
    private const int PollsMax = 120;

    private static readonly string s_filling = new('x', 980);

    private readonly NodeConnections _nodes = new(cluster);

    private int _puts;

    /// <summary>Creates the table and its items.</summary>
    public async Task CreateAsync(bool isTagged)
    {
        using HttpClient http = cluster.Connect();
        string tags = isTagged ? ""","Tags":[{"Key":"dynacluster:consistent-indexes","Value":"on"}]""" : "";
        await Dataset.CallAsync(http, cluster, "CreateTable", $$"""
            {"TableName":"{{name}}","BillingMode":"PAY_PER_REQUEST","AttributeDefinitions":[
              {"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"g","AttributeType":"S"}],
             "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
             "GlobalSecondaryIndexes":[{"IndexName":"by-g","KeySchema":[{"AttributeName":"g","KeyType":"HASH"}],
               "Projection":{"ProjectionType":"ALL"} }]{{tags}} }
            """);
        await Dataset.WaitAsync(http, cluster, name);
        await Parallel.ForAsync(
            0, Keys, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, _) => await PutAsync());
        await CountAsync(http, $",\"IndexName\":\"by-g\",\"ConsistentRead\":{(isTagged ? "true" : "false")}");
    }

    public Task PutAsync()
    {
        int number = Interlocked.Increment(ref _puts), key = number % Keys;
        return _nodes.CallAsync(number, "PutItem", $$"""
            {"TableName":"{{name}}","Item":{"pk":{"S":"{{Dataset.Key(key)}}"},"g":{"S":"g{{key % 100}}"},
             "n":{"N":"{{number}}"},"v":{"S":"{{s_filling}}"} } }
            """);
    }

    /// <summary>Runs a load, and counts the servers' CPU time until the index has all of its puts.</summary>
    public async Task<LoadResult> MeasureAsync(Func<Task<LoadResult>> load)
    {
        using HttpClient http = cluster.Connect();
        TimeSpan before = cluster.Cpu;
        LoadResult result = await load();
        for (int poll = 0; poll < PollsMax; poll++)
        {
            TimeSpan cpu = cluster.Cpu - before;
            if (await CountAsync(http, ",\"IndexName\":\"by-g\"") == await CountAsync(http, ",\"ConsistentRead\":true"))
            {
                return result with { CpuMicroseconds = cpu.TotalMicroseconds / result.Operations };
            }

            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        throw new InvalidOperationException($"The index of {name} lacks puts after {PollsMax} seconds.");
    }

    public void Dispose() => _nodes.Dispose();

    /// <summary>Counts the items or index entries that have the last put of their key.</summary>
    /// <param name="members">Further members of the Scan request, each after a comma.</param>
    private async Task<int> CountAsync(HttpClient http, string members)
    {
        (int count, string start) = (0, "");
        do
        {
            JsonNode page = JsonNode.Parse(await Dataset.SendAsync(http, cluster, "Scan", $$"""
                {"TableName":"{{name}}","Select":"COUNT","FilterExpression":"n > :n",
                 "ExpressionAttributeValues":{":n":{"N":"{{_puts - Keys}}"} }{{members}}{{start}} }
                """))!; // a successful response is an object
            count += (int)page["Count"]!;
            start = page["LastEvaluatedKey"] is { } key ? $",\"ExclusiveStartKey\":{key.ToJsonString()}" : "";
        }
        while (start.Length > 0);
        return count;
    }
}
