using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Bench.Capacity;
using DynaCluster.Bench.Clusters;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Vectors;

/// <summary>A server with tables of embeddings. The index of each table is called "near".</summary>
internal sealed class VectorServer : IAsyncDisposable
{
    /// <summary>The vectors with consecutive numbers that share a HASH value.</summary>
    public const int TenantSize = 1000;

    /// <summary>The filter keeps one vector in a hundred.</summary>
    public const string Kept = """
        ,"SearchConditionExpression":"cat = :c","ExpressionAttributeValues":{":c":{"N":"0"}}
        """;

    public const string FirstTenant = """
        ,"SearchConditionExpression":"tenant = :t","ExpressionAttributeValues":{":t":{"N":"0"}}
        """;

    private const int Writers = 4;

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();
    private readonly Embeddings _data;
    private readonly string[] _options;
    private ServerProcess _process = null!; // StartAsync sets it

    private VectorServer(Embeddings data, string[] options) => (_data, _options) = (data, options);

    public int Id => _process.Id;

    public TimeSpan Cpu => ProcessMeter.Cpu(Id);

    public static async Task<VectorServer> StartAsync(Embeddings data, params string[] options)
    {
        VectorServer server = new(data, ["--disk-reserve", "0", .. options]);
        server._process = await ServerProcess.StartAsync(server._folder.Path, server._options);
        return server;
    }

    /// <param name="attribute">The one attribute of its search schema, which is a number.</param>
    public static string VectorIndex(string attribute, string role, string projection = "KEYS_ONLY") => $$"""
        "VectorIndexes":[{"IndexName":"near","VectorAttribute":{"AttributeName":"emb"},"DistanceFunction":"COSINE",
        "Dimensions":{{Embeddings.Dimensions}},"Projection":{"ProjectionType":"{{projection}}"},
        "SearchSchema":[{"AttributeName":"{{attribute}}","SearchSchemaElementType":"{{role}}"}]}],{{Define(attribute)}}
        """;

    public static string Define(string attribute) => $$"""
        "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"N"},
        {"AttributeName":"{{attribute}}","AttributeType":"N"}]
        """;

    /// <param name="members">The indexes and attribute definitions; by default an index with a filter.</param>
    public async Task CreateAsync(string table, string? members = null)
    {
        await CallAsync("CreateTable", $$"""
            {"TableName":"{{table}}","BillingMode":"PAY_PER_REQUEST",
            "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],{{members ?? VectorIndex("cat", "INLINE_FILTER")}}}
            """);
        await WaitAsync(async () => !$"{await DescribeAsync(table)}".Contains("CREATING", StringComparison.Ordinal));
    }

    /// <summary>Writes the vectors with these numbers, and waits until the index has them.</summary>
    public async Task LoadAsync(string table, int from, int end)
    {
        await Parallel.ForEachAsync(
            Enumerable.Range(from, end - from).Chunk(25),
            new ParallelOptions { MaxDegreeOfParallelism = Writers },
            async (numbers, _) =>
            {
                IEnumerable<string> puts = numbers.Select(one => $$$"""{"PutRequest":{"Item":{{{ItemOf(one)}}}}}""");
                string? left = $$"""{"{{table}}":[{{string.Join(',', puts)}}]}""";
                await WaitAsync(async () =>
                {
                    JsonNode response = await CallAsync("BatchWriteItem", $$"""{"RequestItems":{{left}}}""");
                    return (left = response["UnprocessedItems"]?.ToJsonString()) is null or "{}";
                });
            });
        await WaitAsync(async () => (long?)(await DescribeAsync(table))["VectorIndexes"]?[0]?["ItemCount"] == end);
    }

    /// <param name="vector">The number of the vector, if it is not that of the key.</param>
    public string ItemOf(int number, int? vector = null) => $$$"""
        {"pk":{"N":"{{{number}}}"},"cat":{"N":"{{{number % 100}}}"},"tenant":{"N":"{{{number / TenantSize}}}"},
        "emb":{"L":{{{ListOf(_data[vector ?? number])}}}}}
        """;

    public string SearchOf(string table, int query, int top = 10, string condition = "") => $$"""
        {"TableName":"{{table}}","IndexName":"near","TopK":{{top}},
        "SearchVector":{{ListOf(_data.Queries[query])}}{{condition}}}
        """;

    public async Task<int[]> SearchAsync(string request) =>
    [
        .. (await CallAsync("SearchVectors", request))["SearchResults"]!.AsArray()
            .Select(static one => int.Parse($"{one!["Item"]!["pk"]!["N"]}", CultureInfo.InvariantCulture)),
    ];

    /// <summary>Searches until the codes are complete, and waits until the server is idle.</summary>
    public async Task WarmAsync(string table, string condition = "")
    {
        const string Entries = "dynacluster_vector_scanned_total{source=\"entries\"";
        await WaitAsync(async () =>
        {
            await WaitUntilIdleAsync();
            double before = await MetricAsync(Entries);
            await SearchAsync(SearchOf(table, 0, condition: condition));
            return await MetricAsync(Entries) == before;
        });
    }

    public Task WaitUntilIdleAsync() => WaitAsync(async () =>
    {
        TimeSpan before = Cpu;
        await Task.Delay(500); // the interval over which CPU time is compared
        return Cpu - before <= TimeSpan.FromMilliseconds(20);
    });

    /// <summary>Sends the requests in turn from one connection, until the time is over.</summary>
    /// <returns>The sorted latencies in milliseconds.</returns>
    public async Task<double[]> RepeatAsync(
        string operation, IEnumerable<string> bodies, TimeSpan time, int perSecond = 0)
    {
        byte[][] requests = [.. bodies.Select(body => HttpConnection.Request(operation, body))];
        using HttpConnection connection = new HttpConnection(new Uri(_process.Endpoint)).Open();
        List<double> latencies = [];
        for (Stopwatch all = Stopwatch.StartNew(); all.Elapsed < time;)
        {
            if (perSecond > 0 && TimeSpan.FromSeconds((double)latencies.Count / perSecond) - all.Elapsed
                is { Ticks: > 0 } pause)
            {
                await Task.Delay(pause); // keeps the rate
            }

            TimeSpan begun = all.Elapsed;
            int status = await connection.CallAsync(requests[latencies.Count % requests.Length]);
            latencies.Add(status == 200
                ? (all.Elapsed - begun).TotalMilliseconds
                : throw new InvalidOperationException($"{operation} failed: {connection.Body}"));
        }

        return [.. latencies.Order()];
    }

    public Task<double[]> RepeatSearchesAsync(string table, TimeSpan time, string condition = "") => RepeatAsync(
        "SearchVectors", Enumerable.Range(0, _data.Queries.Length).Select(one => SearchOf(table, one, 10, condition)),
        time);

    public async Task<SearchTimes> TimeSearchesAsync(string table, TimeSpan time, string condition = "")
    {
        TimeSpan before = Cpu;
        double[] latencies = await RepeatSearchesAsync(table, time, condition);
        return new((Cpu - before).TotalMilliseconds / latencies.Length, ClusterComparison.Median(latencies));
    }

    public Task<double> MetricAsync(string name) => Target.MetricAsync(_process.Admin, name);

    public async Task RestartAsync()
    {
        _process.Terminate();
        await _process.WaitForExitAsync(TimeSpan.FromMinutes(1));
        await _process.DisposeAsync();
        _process = await ServerProcess.StartAsync(_folder.Path, _options);
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _http.Dispose();
        _folder.Dispose();
    }

    private static string ListOf(float[] vector)
    {
        StringBuilder list = new("[");
        Array.ForEach(vector, one => list.Append(CultureInfo.InvariantCulture, $$"""{"N":"{{one}}"},"""));
        list[^1] = ']';
        return list.ToString();
    }

    private static async Task WaitAsync(Func<Task<bool>> isDone)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); !await isDone(); await Task.Delay(50)) // polls
        {
            if (waited.Elapsed > TimeSpan.FromMinutes(10))
            {
                throw new TimeoutException("The server has not finished its work in ten minutes.");
            }
        }
    }

    private async Task<JsonNode> DescribeAsync(string table)
        => (await CallAsync("DescribeTable", $$"""{"TableName":"{{table}}"}"""))["Table"]!;

    /// <summary>Repeats a throttled request, as an SDK does.</summary>
    private async Task<JsonNode> CallAsync(string operation, string body)
    {
        string text = "";
        await WaitAsync(async () =>
        {
            using HttpRequestMessage request = new(HttpMethod.Post, _process.Endpoint)
            {
                Content = new StringContent(body, new MediaTypeHeaderValue("application/x-amz-json-1.0")),
                Headers = { { "X-Amz-Target", $"DynamoDB_20120810.{operation}" } },
            };
            using HttpResponseMessage response = await _http.SendAsync(request);
            text = await response.Content.ReadAsStringAsync();
            return response.IsSuccessStatusCode || (text.Contains("Throttling", StringComparison.Ordinal)
                ? false
                : throw new InvalidOperationException($"{operation} failed: {text}"));
        });
        return JsonNode.Parse(text)!; // a successful response is an object
    }
}
