using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Cli.Setup;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Cli.Doctor;

[Trait("Suite", "production")]
[Collection<ExclusiveCollection>]
public sealed class DebugBundleTests
{
    private const string Key = "key-of-a-customer";
    private const string Value = "value-of-a-customer";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_bundle_has_every_reachable_node_and_no_secret_key_or_value()
    {
        await using GeneratedCluster cluster = await GeneratedCluster.CreateAsync();
        string masterKey = (await File.ReadAllTextAsync(cluster.At("secrets/master.key"), Token)).Trim();
        await cluster.StartAllAsync("--slow-request-time", "1ms", "--master-key", $"exec:/bin/echo {masterKey}");
        await cluster.DynaAsync("debug", "log-level", "debug");
        await UseAsync(cluster);
        string[] secrets =
        [
            Key, Value, masterKey, cluster.AdminKey.Secret,
            .. File.ReadLines(cluster.At("prometheus/metrics.token")),
            .. File.ReadLines(cluster.At("secrets/certs/tls.key")).Where(static line => line.Length == 64),
        ];

        Dictionary<string, string> whole = await CollectAsync(cluster, "whole.tar.gz", "3 of 3 nodes");
        await Task.WhenAll(cluster.KillAsync(1), cluster.KillAsync(2));
        Dictionary<string, string> rest = await CollectAsync(cluster, "rest.tar.gz", "1 of 3 nodes");

        string version = ((string)JsonNode.Parse(whole["nodes/3/node.json"])!["version"]!).Split('+')[^1];
        Assert.All(
            ["status.json", "nodes/1/metrics.txt", "nodes/2/log.jsonl"], file => Assert.Contains(version, whole[file]));
        Assert.Contains("\"LogLevel\":\"Debug\"", whole["nodes/2/log.jsonl"]);
        Assert.Contains("SlowRequest", whole["nodes/1/log.jsonl"]);
        Assert.Contains("\"zone\": \"a\"", rest["nodes/1/settings.json"]);
        Assert.Contains("silence", rest["nodes/2/node.json"]);
        Assert.All(
            from secret in secrets
            let bytes = Encoding.UTF8.GetBytes(secret)
            from form in new[] { secret, Convert.ToHexString(bytes), Convert.ToBase64String(bytes)[..20] }
            select form,
            form => Assert.DoesNotContain(
                whole.Concat(rest), file => file.Value.Contains(form, StringComparison.OrdinalIgnoreCase)));
        (int code, string output) = await cluster.RunAsync("debug", "bundle", "--out", "whole.tar.gz");
        Assert.True(code != 0 && output.Contains("exists", StringComparison.Ordinal), output);
    }

    /// <summary>Makes the key hot, and sends requests whose errors quote it.</summary>
    private static async Task UseAsync(GeneratedCluster cluster)
    {
        using AmazonDynamoDBClient client = cluster.CreateClient(cluster.Hosts[0]);
        await Clients.CreateTableAsync(client, "orders");
        Dictionary<string, AttributeValue> item = new() { ["pk"] = new(Key), [Value] = new(Value) };
        await Parallel.ForAsync(0, 2000, Token, async (_, token) => await client.PutItemAsync("orders", item, token));
        string[] invalid =
        [
            $"INSERT INTO orders VALUE {{'pk': '{Key}'}}", $"SELECT {Value} '{Key}' FROM",
            $"UPDATE orders SET v = '{Value}' + 1 WHERE pk = '{Key}'",
        ];
        await Assert.AllAsync(invalid, statement => Assert.ThrowsAnyAsync<AmazonDynamoDBException>(
            () => client.ExecuteStatementAsync(new() { Statement = statement }, Token)));
        await cluster.DynaAsync("backup", "create", "orders");
        await Eventually.IsSoAsync("the history has the item", async ()
            => (await cluster.RunAsync("table", "history", "orders", Key)).Output.Contains(Value));
    }

    private static async Task<Dictionary<string, string>> CollectAsync(
        GeneratedCluster cluster, string name, string summary)
    {
        Assert.Contains(summary, await cluster.DynaAsync("debug", "bundle", "--out", name));
        Dictionary<string, string> files = [];
        await using TarReader tar = new(new GZipStream(File.OpenRead(cluster.At(name)), CompressionMode.Decompress));
        while (await tar.GetNextEntryAsync(copyData: true, Token) is { DataStream: { } content } entry)
        {
            using StreamReader text = new(content);
            files[entry.Name.Split('/', 2)[1]] = await text.ReadToEndAsync(Token);
        }

        return files;
    }
}
