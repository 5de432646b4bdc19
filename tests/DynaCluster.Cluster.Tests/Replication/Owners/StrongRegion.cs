using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Replication.Owners;

/// <summary>Sends requests to a region of a <see cref="StrongLab"/>, without retries. A backtick stands for a quote.
/// </summary>
public sealed class StrongRegion : IDisposable
{
    private readonly HttpClient _http;

    /// <param name="secrets">The directory with the CA certificate and the key; null without TLS.</param>
    public StrongRegion(string name, int port, string? secrets)
    {
        (Name, Port) = (name, port);
        SocketsHttpHandler sockets = new();
        HttpMessageHandler handler = sockets;
        if (secrets is not null)
        {
            sockets.SslOptions.CertificateChainPolicy = Authorities.Read($"{secrets}/ca.crt").CreatePolicy();
            AccessCredentials key = CredentialsFile.Read($"{secrets}/credentials").RequireCredentials();
            handler = new RequestSigner(key, sockets) { Region = name };
        }

        _http = new(handler)
        {
            BaseAddress = new Uri($"{(secrets is null ? "http" : "https")}://127.0.0.1:{port}"),
        };
    }

    public string Name { get; }

    public int Port { get; }

    public string GrpcAddress => $"127.0.0.1:{Port + 200}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static string Key(string key) => $"`Key`:{{`pk`:{{`S`:`{key}`}},`sk`:{{`N`:`0`}}}}";

    public static string Add(string key, int amount)
        => $"{Key(key)},`UpdateExpression`:`ADD n :a`,`ExpressionAttributeValues`:{{`:a`:{{`N`:`{amount}`}}}}";

    /// <param name="table">Null for an operation that has no TableName.</param>
    public async Task<(int Status, JsonNode Body)> CallAsync(string operation, string? table, string members = "")
    {
        string[] parts = [table is null ? "" : $"`TableName`:`{table}`", members];
        string body = $"{{{string.Join(',', parts.Except([""]))}}}".Replace('`', '"');
        bool isOfStreams = operation is "DescribeStream" or "GetShardIterator" or "GetRecords";
        using HttpRequestMessage request = new(HttpMethod.Post, "/")
        {
            Content = new StringContent(body, Encoding.UTF8, "application/x-amz-json-1.0"),
            Headers = { { "X-Amz-Target", $"DynamoDB{(isOfStreams ? "Streams" : "")}_20120810.{operation}" } },
        };
        using HttpResponseMessage response = await _http.SendAsync(request, Token);
        return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync(Token))!);
    }

    public async Task<JsonNode> DoAsync(string operation, string? table, string members = "")
    {
        (int status, JsonNode body) = await CallAsync(operation, table, members);
        Assert.True(status == 200, $"{operation} in {Name}: {status} {body.ToJsonString()}");
        return body;
    }

    /// <returns>The status and the message.</returns>
    public async Task<string> FailAsync(string operation, string? table, string members = "")
    {
        (int status, JsonNode body) = await CallAsync(operation, table, members);
        return $"{status} {body["message"] ?? body["Message"]}";
    }

    /// <summary>Creates a table that has an LSI and a GSI on the attribute n.</summary>
    public async Task CreateAsync(string table)
    {
        const string Pk = "{`AttributeName`:`pk`,`KeyType`:`HASH`}", All = "`Projection`:{`ProjectionType`:`ALL`}";
        await DoAsync("CreateTable", table, $$"""
            `BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{{Pk}},{`AttributeName`:`sk`,`KeyType`:`RANGE`}],
            `AttributeDefinitions`:[{`AttributeName`:`pk`,`AttributeType`:`S`},
                {`AttributeName`:`sk`,`AttributeType`:`N`},{`AttributeName`:`n`,`AttributeType`:`N`}],
            `LocalSecondaryIndexes`:[
                {`IndexName`:`local`,`KeySchema`:[{{Pk}},{`AttributeName`:`n`,`KeyType`:`RANGE`}],{{All}}}],
            `GlobalSecondaryIndexes`:[
                {`IndexName`:`global`,`KeySchema`:[{`AttributeName`:`n`,`KeyType`:`HASH`}],{{All}}}]
            """);
        await UntilAsync(table, "ACTIVE");
    }

    /// <param name="state">The consistency mode, and the statuses of the table, its replicas and its witness.</param>
    public Task UntilAsync(string table, string state) => Eventually.IsSoAsync($"{Name} shows {state}", async () =>
    {
        JsonNode? found = (await CallAsync("DescribeTable", table)).Body["Table"];
        string actual = found is null ? "absent" : string.Join(' ', ((IEnumerable<string?>)
        [
            (string?)found["MultiRegionConsistency"], (string?)found["TableStatus"],
            .. found["Replicas"]?.AsArray().Select(static one => (string?)one!["ReplicaStatus"]) ?? [],
            .. found["GlobalTableWitnesses"]?.AsArray().Select(static one => $"witness {one!["WitnessStatus"]}") ?? [],
        ]).OfType<string>());
        return actual == state ? null : actual;
    });

    /// <returns>The attribute n; null if the item does not exist.</returns>
    public async Task<int?> ReadAsync(string table, string key, bool isStrong = true) => NumberOf(
        (await DoAsync("GetItem", table, $"{Key(key)},`ConsistentRead`:{(isStrong ? "true" : "false")}"))["Item"]);

    public static int? NumberOf(JsonNode? item)
        => item is null ? null : int.Parse((string)item["n"]!["N"]!, CultureInfo.InvariantCulture);

    /// <summary>Waits for a write that succeeds. Attempts with an unknown outcome may have been applied.</summary>
    public Task UntilWritableAsync(string table) => Eventually.IsSoAsync($"{Name} accepts writes", async ()
        => await FailAsync("DeleteItem", table, Key("probe")) is var result && result == "200 " ? null : result);

    public async Task EnableStreamAsync(string table)
    {
        await DoAsync(
            "UpdateTable", table, "`StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`NEW_IMAGE`}");
        await Eventually.IsSoAsync("the stream is enabled", async ()
            => (string?)(await DoAsync("DescribeTable", table))["Table"]!["TableStatus"] == "ACTIVE");
    }

    /// <returns>The first page of each shard.</returns>
    public async Task<List<JsonNode>> ReadStreamAsync(string table)
    {
        string arn = $"`StreamArn`:`{(await DoAsync("DescribeTable", table))["Table"]!["LatestStreamArn"]}`";
        List<JsonNode> records = [];
        JsonNode stream = (await DoAsync("DescribeStream", null, arn))["StreamDescription"]!;
        foreach (JsonNode? shard in stream["Shards"]!.AsArray())
        {
            JsonNode start = await DoAsync(
                "GetShardIterator", null, $"{arn},`ShardId`:`{shard!["ShardId"]}`,`ShardIteratorType`:`TRIM_HORIZON`");
            JsonNode page = await DoAsync("GetRecords", null, $"`ShardIterator`:`{start["ShardIterator"]}`");
            records.AddRange(page["Records"]!.AsArray().OfType<JsonNode>());
        }

        return records;
    }

    /// <returns>The sum of the series that have this name and label value.</returns>
    public async Task<double> ReadMetricAsync(string name, string label)
        => (await ReadSeriesAsync(name)).Where(line => line.Contains($"\"{label}\""))
            .Sum(static line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));

    public async Task<string[]> ReadSeriesAsync(string name)
    {
        using HttpClient http = new();
        string text = await http.GetStringAsync(new Uri($"http://127.0.0.1:{Port + 300}/metrics"), Token);
        return [.. text.Split('\n').Where(line => line.StartsWith(name + '{', StringComparison.Ordinal))];
    }

    public void Dispose() => _http.Dispose();
}
