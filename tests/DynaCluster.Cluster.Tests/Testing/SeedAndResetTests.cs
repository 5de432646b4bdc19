using System.Net;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Testing;

namespace DynaCluster.Cluster.Tests.Testing;

public sealed class SeedAndResetTests : IDisposable
{
    private readonly TemporaryFolder _folder = new("dynacluster-a,b-");

    public SeedAndResetTests()
    {
        Environment.SetEnvironmentVariable("DYNACLUSTER_SERVER", ServerBinary.Path);
        Directory.CreateDirectory(Seed);
        File.WriteAllText(Path.Combine(Seed, "users.jsonl"), "{\"pk\": \"a\"}\n{\"pk\": \"b\"}\n");
        File.WriteAllText(Path.Combine(Seed, "tables.yaml"), """
            TableName: users
            BillingMode: PAY_PER_REQUEST
            AttributeDefinitions: [{AttributeName: pk, AttributeType: S}]
            KeySchema: [{AttributeName: pk, KeyType: HASH}]
            DeletionProtectionEnabled: true
            StreamSpecification: {StreamEnabled: true, StreamViewType: KEYS_ONLY}
            TimeToLiveSpecification: {AttributeName: until, Enabled: true}
            PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
            """);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Seed => Path.Combine(_folder.Path, "seed");

    private string Data => Path.Combine(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task After_a_reset_the_same_test_gives_the_same_results()
    {
        await using TestDatabase database = await TestDatabase.StartAsync(["--seed", Seed], Token);
        await using DynaClient grpc = new(database.Grpc);
        using AmazonDynamoDBClient client = Clients.Create(database.Endpoint);
        for (int round = 0; round < 3; round++)
        {
            Assert.Equal(["a", "b"], await KeysAsync(client));
            Assert.Equal(
                TimeToLiveStatus.ENABLED,
                (await client.DescribeTimeToLiveAsync("users", Token)).TimeToLiveDescription.TimeToLiveStatus);
            Assert.Single(await grpc.ListStreamsAsync(token: Token).ToListAsync(Token));
            Assert.Empty((await client.ListBackupsAsync(new() { BackupType = "ALL" }, Token)).BackupSummaries);
            Assert.Equal(HttpStatusCode.Forbidden, await ResetAsync(database.Endpoint, origin: "https://other.test"));

            await Clients.CreateTableAsync(client, "other");
            await client.DeleteItemAsync("users", Key("a"), Token);
            TransactWriteItem put = new() { Put = new() { TableName = "users", Item = Key("c") } };
            await client.TransactWriteItemsAsync(new() { ClientRequestToken = "same", TransactItems = [put] }, Token);
            Assert.Equal(["b", "c"], await KeysAsync(client));
            await client.CreateBackupAsync(new() { TableName = "users", BackupName = "copy" }, Token);
            await Task.WhenAll(database.ResetAsync(Token), database.ResetAsync(Token));
        }
    }

    [Theory(Explicit = true)]
    [InlineData(false, "b")]
    [InlineData(true, "ab")]
    public async Task A_restart_changes_a_table_only_if_its_seeding_was_interrupted(bool isUnfinished, string keys)
    {
        await using (ServerProcess first = await ServerProcess.StartAsync(Data, ["--seed", Seed]))
        {
            using AmazonDynamoDBClient writer = Clients.Create(first.Endpoint);
            await writer.DeleteItemAsync("users", Key("a"), Token);
            string arn = (await writer.DescribeTableAsync("users", Token)).Table.TableArn;
            Tag tag = new() { Key = isUnfinished ? "dynacluster-seeding" : "other", Value = "1" };
            await writer.TagResourceAsync(new() { ResourceArn = arn, Tags = [tag] }, Token);
        }

        await using ServerProcess second = await ServerProcess.StartAsync(Data, ["--seed", Seed]);
        using AmazonDynamoDBClient client = Clients.Create(second.Endpoint);
        Assert.Equal(HttpStatusCode.NotFound, await ResetAsync(second.Endpoint));
        Assert.Equal(keys, string.Concat(await KeysAsync(client)));
    }

    [Fact(Explicit = true)]
    public async Task An_ephemeral_node_cannot_reset_the_cluster_that_it_joined()
    {
        string port = $"{FreePorts.Take()}";
        await using ServerProcess durable = await ServerProcess.StartAsync(Data, ["--node-port", port]);
        await using TestDatabase joined =
            await TestDatabase.StartAsync(["--join", "127.0.0.1:" + port, "--roles", "router"], Token);
        Assert.Equal(HttpStatusCode.Conflict, await ResetAsync(joined.Endpoint));
    }

    [Fact(Explicit = true)]
    public async Task A_server_that_requires_credentials_is_seeded_but_cannot_be_reset()
    {
        await using TestDatabase database = await TestDatabase.StartAsync(["--auth", "on", "--seed", Seed], Token);
        Assert.Equal(HttpStatusCode.Forbidden, await ResetAsync(database.Endpoint));
    }

    [Fact]
    public async Task A_bad_item_stops_the_start_before_anything_is_stored()
    {
        await File.AppendAllTextAsync(Path.Combine(Seed, "users.jsonl"), "{\"pk\": 1}", Token);
        (int code, string output) = await ServerProcess.RunAsync("--data", Data, "--seed", Seed);
        Assert.Equal(1, code);
        Assert.Matches("users.jsonl:3: .*Type mismatch", output);
        Assert.False(Directory.Exists(Data));
    }

    private static Dictionary<string, AttributeValue> Key(string key) => new() { ["pk"] = new(key) };

    private static async Task<IEnumerable<string>> KeysAsync(AmazonDynamoDBClient client)
        => (await client.ScanAsync(new ScanRequest("users"), Token)).Items.Select(static item => item["pk"].S).Order();

    private static async Task<HttpStatusCode> ResetAsync(string endpoint, string? origin = null)
    {
        using HttpClient http = new();
        if (origin is not null)
        {
            http.DefaultRequestHeaders.Add("Origin", origin);
        }

        using HttpResponseMessage response = await http.PostAsync(new Uri(endpoint + "/reset"), null, Token);
        return response.StatusCode;
    }
}
