using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Regions;

/// <summary>Measures a strongly consistent table in a lab whose three regions are 150 ms apart.</summary>
internal sealed class StrongLatency(string[] endpoints, int seconds) : IDisposable
{
    private const double RoundTrip = 150;
    private const double MedianMargin = 25;
    private const int Clients = 16;
    private const int CounterClients = 300;
    private const string Table = "`TableName`:`items`";

    private readonly HttpClient _http = new();
    private int _keys;

    /// <param name="idle">The seconds without requests before the last reads.</param>
    public static async Task<bool> RunAsync(int seconds, int idle)
    {
        using TemporaryFolder folder = new();
        string lab = $"{Path.Combine(ServerBinary.OutputOf("src/DynaCluster.Cli"), "dyna")} lab";
        string place = $"--dir {folder.Path}/lab --server {ServerBinary.Path}";
        try
        {
            string output = await Shell.MustAsync(
                $"{lab} up --regions 3 --zones 1 --strong --delay {RoundTrip / 2}ms --port 21000 {place}");
            using StrongLatency trial =
                new([.. Regex.Matches(output, @"--endpoint-url (\S+)").Select(static one => one.Groups[1].Value)],
                    seconds);
            return await trial.MeasureAsync(idle);
        }
        finally
        {
            await Shell.RunAsync($"{lab} down --delete {place}");
        }
    }

    public void Dispose() => _http.Dispose();

    private static string Key(string key, int sort = 0) => $"{{`pk`:{{`S`:`{key}`}},`sk`:{{`N`:`{sort}`}}}}";

    private static string Join(int count, Func<int, string> part)
        => string.Join(',', Enumerable.Range(0, count).Select(part));

    private static async Task<double> TimeAsync(Func<Task> action)
    {
        long begun = Stopwatch.GetTimestamp();
        await action();
        return Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
    }

    private static bool Judge(string what, int region, int trips, IReadOnlyCollection<double> times)
    {
        double[] sorted = [.. times.Order()];
        (double median, double p99) = (sorted[sorted.Length / 2], sorted[sorted.Length * 99 / 100]);
        string where = region == 0 ? "the leader's region" : "another region";
        return Footprint.Judge(
            median <= (trips * RoundTrip) + MedianMargin && p99 <= (trips + 1) * RoundTrip,
            $"{what} in {where}: median {median:F0} ms, p99 {p99:F0} ms ({trips} R)");
    }

    private string NewKey() => $"k{Interlocked.Increment(ref _keys)}";

    private async Task<bool> MeasureAsync(int idle)
    {
        await CallAsync(0, "CreateTable", Table + """
            ,`BillingMode`:`PAY_PER_REQUEST`,
            `KeySchema`:[{`AttributeName`:`pk`,`KeyType`:`HASH`},{`AttributeName`:`sk`,`KeyType`:`RANGE`}],
            `AttributeDefinitions`:[
                {`AttributeName`:`pk`,`AttributeType`:`S`},{`AttributeName`:`sk`,`AttributeType`:`N`}]
            """);
        await UntilActiveAsync(0, isStrong: false);
        bool isMet = await HandOverAsync("Create", "`MultiRegionConsistency`:`STRONG`,");
        await Task.WhenAll(UntilActiveAsync(1, isStrong: true), UntilActiveAsync(2, isStrong: true));
        string strongGet = $"{Table},`Key`:{Key("k1")},`ConsistentRead`:true";
        static string Puts(int count, Func<int, string> key)
            => $"`TransactItems`:[{Join(count, at => $"{{`Put`:{{{Table},`Item`:{key(at)}}}}}")}]";
        foreach ((string what, string operation, int near, int far, Func<string, string> body) in
            ((string, string, int, int, Func<string, string>)[])
        [
            ("PutItem", "PutItem", 1, 2, static key => $"{Table},`Item`:{Key(key)}"),
            ("a batch of 10 writes", "BatchWriteItem", 1, 2, static key => "`RequestItems`:{`items`:["
                + Join(10, at => $"{{`PutRequest`:{{`Item`:{Key($"{key}-{at}")}}}}}") + "]}"),
            ("a transaction in one group", "TransactWriteItems", 1, 2, static key => Puts(2, at => Key(key, at))),
            ("a transaction across groups", "TransactWriteItems", 3, 4, static key
                => Puts(8, at => Key($"{key}-{at}"))),
            ("a strong GetItem", "GetItem", 0, 1, _ => strongGet),
            ("a strong Query", "Query", 0, 1, static _ => $"{Table},`ConsistentRead`:true,"
                + "`KeyConditionExpression`:`pk = :k`,`ExpressionAttributeValues`:{`:k`:{`S`:`k1`}}"),
            ("an eventually consistent GetItem", "GetItem", 0, 0, static _ => $"{Table},`Key`:{Key("k1")}"),
        ])
        {
            foreach ((int region, int trips) in ((int, int)[])[(0, near), (1, far)])
            {
                isMet &= Judge(what, region, trips, await LoadAsync(
                    Clients, _ => TimeAsync(() => CallAsync(region, operation, body(NewKey())))));
            }
        }

        isMet &= Judge("the mirror's lag", 0, 1, await LoadAsync(Clients, _ => MeasureLagAsync(0)))
            & Judge("the mirror's lag", 1, 2, await LoadAsync(Clients, _ => MeasureLagAsync(1)))
            & await CountAsync();
        await Task.Delay(TimeSpan.FromSeconds(idle));
        return isMet
            & Judge("a strong GetItem after a pause", 0, 0, [await TimeAsync(() => CallAsync(0, "GetItem", strongGet))])
            & Judge("a strong GetItem after a pause", 1, 1, [await TimeAsync(() => CallAsync(1, "GetItem", strongGet))])
            & await HandOverAsync("Delete", "");
    }

    /// <summary>Converts or dissolves the table, while one client writes in the first region.</summary>
    private async Task<bool> HandOverAsync(string action, string mode)
    {
        string members = $"{{`{action}`:{{`RegionName`:`eu-west-1`}}}},{{`{action}`:{{`RegionName`:`ap-south-1`}}}}";
        await CallAsync(0, "UpdateTable", $"{Table},{mode}`ReplicaUpdates`:[{members}]");
        double longest = 0;
        for (Task done = UntilActiveAsync(0, mode.Length > 0); !done.IsCompleted; await Task.Delay(10))
        {
            longest = Math.Max(longest, await TimeAsync(() => CallAsync(0, "PutItem", $"{Table},`Item`:{Key("k1")}")));
        }

        return Footprint.Judge(
            longest <= 3000 + (20 * RoundTrip),
            $"{(mode.Length > 0 ? "converting" : "dissolving")} the table paused writes for {longest:F0} ms");
    }

    private async Task<double> MeasureLagAsync(int region)
    {
        string key = Key(NewKey());
        await CallAsync(0, "PutItem", $"{Table},`Item`:{key}");
        return await TimeAsync(async () =>
        {
            while ((await CallAsync(region, "GetItem", $"{Table},`Key`:{key}"))["Item"] is null)
            {
                await Task.Delay(5);
            }
        });
    }

    private async Task<bool> CountAsync()
    {
        string counter = $"{Table},`Key`:{Key("counter")}";
        int count = 0;
        string[] streams = await Task.WhenAll(endpoints.Select((_, region) => EnableStreamAsync(region)));
        double[] measured = await LoadAsync(CounterClients, client => TimeAsync(async () =>
        {
            await CallAsync(client % endpoints.Length, "UpdateItem",
                counter + ",`UpdateExpression`:`ADD n :a`,`ExpressionAttributeValues`:{`:a`:{`N`:`1`}}");
            Interlocked.Increment(ref count);
        }));
        string? value =
            (string?)(await CallAsync(1, "GetItem", counter + ",`ConsistentRead`:true"))["Item"]?["n"]?["N"];
        int[] streamed = await Task.WhenAll(streams.Select((arn, region) => CountRecordsAsync(region, arn, count)));
        return Footprint.Judge(
                measured.Length >= 500 * seconds && value == $"{count}",
                $"one counter took {measured.Length / seconds} increments per second, and shows {value} of {count}")
            & Footprint.Judge(
                streamed.All(one => one == count), $"the streams have {string.Join(", ", streamed)} of them in order");
    }

    private async Task<string> EnableStreamAsync(int region)
    {
        await CallAsync(
            region, "UpdateTable", Table
                + ",`StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`NEW_IMAGE`}");
        await UntilActiveAsync(region, isStrong: true);
        return $"`StreamArn`:`{(await CallAsync(region, "DescribeTable", Table))["Table"]?["LatestStreamArn"]}`";
    }

    /// <returns>The number of increments that the stream has without a gap, within ten seconds.</returns>
    private async Task<int> CountRecordsAsync(int region, string arn, int expected)
    {
        JsonNode? shards = (await CallAsync(region, "DescribeStream", arn))["StreamDescription"]?["Shards"];
        JsonNode?[] iterators = await Task.WhenAll((shards?.AsArray() ?? []).Select(async shard => (await CallAsync(
            region, "GetShardIterator", $"{arn},`ShardId`:`{shard?["ShardId"]}`,`ShardIteratorType`:`TRIM_HORIZON`"))
            ["ShardIterator"]));
        int count = 0;
        for (long begun = Stopwatch.GetTimestamp(); count < expected && Stopwatch.GetElapsedTime(begun).Seconds < 10;)
        {
            for (int shard = 0; shard < iterators.Length; shard++)
            {
                JsonNode page = await CallAsync(region, "GetRecords", $"`ShardIterator`:`{iterators[shard]}`");
                iterators[shard] = page["NextShardIterator"];
                foreach (JsonNode? record in page["Records"]?.AsArray() ?? [])
                {
                    count += (string?)record?["dynamodb"]?["NewImage"]?["n"]?["N"] == $"{count + 1}" ? 1 : 0;
                }
            }
        }

        return count;
    }

    /// <returns>The results of the steps that ended after a warm-up of two seconds.</returns>
    private async Task<double[]> LoadAsync(int clients, Func<int, Task<double>> step)
    {
        ConcurrentQueue<double> results = [];
        long begun = Stopwatch.GetTimestamp();
        double Now() => Stopwatch.GetElapsedTime(begun).TotalSeconds - 2;
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(client * RoundTrip / clients));
            while (await step(client) is var result && Now() < seconds)
            {
                if (Now() > 0)
                {
                    results.Enqueue(result);
                }

                await Task.Delay(10); // local reads would otherwise use all CPU time
            }
        }));
        return [.. results];
    }

    private async Task UntilActiveAsync(int region, bool isStrong)
    {
        for (int attempt = 0; attempt < 1200; attempt++, await Task.Delay(100))
        {
            if ((await CallAsync(region, "DescribeTable", Table))["Table"] is { } table
                && (string?)table["TableStatus"] == "ACTIVE" && table["MultiRegionConsistency"] is not null == isStrong
                && table["Replicas"]?.AsArray().All(static one => (string?)one?["ReplicaStatus"] == "ACTIVE") != false)
            {
                return;
            }
        }

        throw new TimeoutException("The table has not become active.");
    }

    private async Task<JsonNode> CallAsync(int region, string operation, string members)
    {
        string service = operation is "DescribeStream" or "GetShardIterator" or "GetRecords" ? "Streams" : "";
        using HttpRequestMessage request = new(HttpMethod.Post, endpoints[region])
        {
            Content =
                new StringContent($"{{{members}}}".Replace('`', '"'), Encoding.UTF8, "application/x-amz-json-1.0"),
            Headers = { { "X-Amz-Target", $"DynamoDB{service}_20120810.{operation}" } },
        };
        using HttpResponseMessage response = await _http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode && !text.Contains("PutRequest", StringComparison.Ordinal)
            ? JsonNode.Parse(text)! // it is an object
            : throw new InvalidOperationException($"{operation} failed: {text}");
    }
}
