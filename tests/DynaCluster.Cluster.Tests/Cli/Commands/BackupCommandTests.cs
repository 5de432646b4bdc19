using System.Text.Json.Nodes;
using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Cli.Commands;

/// <summary>dyna backup and dyna export against real servers.</summary>
[Trait("Suite", "backups")]
public sealed class BackupCommandTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private ServerProcess? _server;
    private DynaClient _client = null!; // set when a server starts

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    private string Grpc => new Uri(_server!.Grpc).Authority; // a test starts a server first

    [Fact(Explicit = true)]
    public async Task A_table_is_backed_up_verified_exported_and_restored()
    {
        await StartAsync("data", groups: 2);
        await CreateAsync("orders", "a");
        await DynaAsync("backup protect orders --days 7");
        JsonNode backup = JsonNode.Parse(await DynaAsync("backup create orders --name first --json"))!;
        Assert.Equal(("AVAILABLE", 1), ((string?)backup["status"], (int?)backup["items"]));
        await PutAsync("orders", "b");
        await WaitForArchiveAsync();
        string time = await MarkAsync();
        await PutAsync("orders", "c");

        await ExpectAsync($"backup show {backup["arn"]}", 0, "Backup     first");
        await ExpectAsync("backup verify first", 0, "intact and has 1 items");
        await ExpectAsync("backup verify --live orders", 0, "The archive matches orders");
        await ExpectAsync("backup restore first", 1, "Add --to NAME");
        await DynaAsync("backup restore first --to from-backup");
        await DynaAsync($"backup restore orders --at {time} --to from-time");
        await DynaAsync($"export orders --at {time} --out orders.ion");
        await DynaAsync("import orders.ion --table from-ion --key pk");
        Assert.Equal("a", await KeysAsync("from-backup"));
        Assert.Equal("a b", await KeysAsync("from-time"));
        Assert.Equal("a b", await KeysAsync("from-ion"));
        Assert.Equal("""{"pk":"a"}""", (await DynaAsync("export --backup first")).Trim());

        string files = Path.Combine(_folder.Path, "archive");
        File.Delete(Directory.EnumerateFiles(files, "*", SearchOption.AllDirectories)
            .Where(file => file.Contains($"backups/{backup["id"]}/", StringComparison.Ordinal))
            .First(static file => !file.EndsWith(".json", StringComparison.Ordinal)));
        await ExpectAsync("export --backup first --out broken.jsonl", 1, $"{backup["id"]}");
        Assert.Empty(Directory.EnumerateFiles(_folder.Path, "broken*"));
        await ExpectAsync("backup restore first --to broken", 1, "The restore of orders into broken failed");
        await ExpectAsync("backup status", 0, "restore of orders into broken");
        await ExpectAsync($"backup cancel {backup["id"]}", 1, "is running");
        await ExpectAsync("backup delete first", 2, "Add --yes");
        await DynaAsync("backup delete first --yes");
        Assert.Equal("[]", (await DynaAsync("backup list --json")).Trim());
    }

    [Fact(Explicit = true)]
    public async Task HazardR12_only_the_restore_of_a_whole_lost_cluster_enables_ttl_and_it_reports_the_expired_items()
    {
        string time = await FillAndLoseClusterAsync();
        await StartAsync("new", groups: 3);
        string cluster = (string)JsonNode.Parse(await DynaAsync("backup list --lost --json"))![0]!["id"]!;
        await ExpectAsync($"backup restore --cluster {cluster} --all --at 1h", 1, "no table of this cluster");
        await ExpectAsync($"backup restore sessions --cluster {cluster} --at {time} --to single", 0, "1 expired items");
        Assert.Equal("DISABLED", (await _client.DescribeTimeToLiveAsync("single", Token)).TimeToLiveStatus);
        Assert.Equal("a expiring", await KeysAsync("single"));

        await CreateAsync("taken", "mine");
        string first = await ExpectAsync(
            $"backup restore --cluster {cluster} --all --at {time}", 1, "taken was not restored");
        Assert.Contains("TTL uses the attribute until; 1 items have expired", first, StringComparison.Ordinal);
        Assert.Contains("unprotected was not restored", first, StringComparison.Ordinal);
        Assert.Equal("mine", await KeysAsync("taken"));
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => _client.DescribeTableAsync("deleted", Token));
        await Eventually.IsSoAsync("the expired item is deleted", async () => await KeysAsync("sessions") == "a");

        TableDescription table = await _client.DescribeTableAsync("sessions", Token);
        Assert.Equal(
            (true, "STANDARD_INFREQUENT_ACCESS", "KEYS_ONLY", "team"),
            (table.DeletionProtectionEnabled, table.TableClass, table.StreamSpecification.StreamViewType,
                Assert.Single(await _client.ListTagsAsync(table.TableArn, Token)).Key));
        JsonNode protection = JsonNode.Parse(await DynaAsync("backup status --json"))!["tables"]!.AsArray()
            .Single(static one => (string?)one!["name"] == "sessions")!;
        Assert.Equal((7, 3), ((int?)protection["recoveryPeriodDays"], (int?)protection["scheduleKeep"]));

        await _client.DeleteTableAsync("taken", Token);
        await PutAsync("sessions", "later");
        await ExpectAsync($"backup restore --cluster {cluster} --all --at 1h", 1, "all tables must have one time");
        await ExpectAsync($"backup restore --cluster {cluster} --all", 1, "add --allow-missing");
        await ExpectAsync($"backup restore --cluster {cluster} --all --allow-missing", 0, "2 of 3 tables are restored");
        Assert.Equal("a later", await KeysAsync("sessions"));
        Assert.Equal("newest old", await KeysAsync("taken"));
    }

    [Fact(Explicit = true)]
    public async Task A_lab_has_a_shared_archive_that_survives_a_wiped_node_and_is_deleted_with_the_lab()
    {
        await using LabCli lab = new(shift: 25);
        await lab.UpAsync();
        await lab.DoAsync("table", "create", "orders", "--key", "pk");
        await Eventually.IsSoAsync("a backup is created", async () =>
            await lab.RunAsync("backup", "create", "orders", "--name", "kept") is (not 0, var output) ? output : null);
        await lab.DoAsync("lab", "kill", "1");
        await lab.DoAsync("lab", "start", "1", "--wipe");
        await Eventually.IsSoAsync("the backup is intact", async () =>
            await lab.RunAsync("backup", "verify", "kept") is (not 0, var output) ? output : null);
        await lab.DoAsync("lab", "down", "--delete");
        Assert.False(Directory.Exists(lab.Folder));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    private static string Seconds(long unixMs) => FormattableString.Invariant($"{unixMs / 1000m}");

    /// <returns>A time after all earlier writes and before all later ones.</returns>
    private static async Task<string> MarkAsync()
    {
        long mark = NowMs + 2;
        await Eventually.IsSoAsync("the mark has passed", () => Task.FromResult(NowMs > mark));
        return Seconds(mark);
    }

    /// <returns>A time at which the table `sessions` had an expired item, before TTL was enabled.</returns>
    private async Task<string> FillAndLoseClusterAsync()
    {
        await StartAsync("old", groups: 2);
        await CreateAsync("unprotected", "a");
        await CreateAsync("deleted", "a");
        await DynaAsync("backup create deleted");
        await _client.DeleteTableAsync("deleted", Token);
        await CreateAsync("taken", "old");
        await DynaAsync("backup create taken");
        await PutAsync("taken", "newest");
        await DynaAsync("backup create taken");
        await _client.CreateTableAsync(
            new CreateTableRequest
            {
                TableName = "sessions",
                BillingMode = "PAY_PER_REQUEST",
                AttributeDefinitions = { new AttributeDefinition { AttributeName = "pk", AttributeType = "S" } },
                KeySchema = { new KeySchemaElement { AttributeName = "pk", KeyType = "HASH" } },
                StreamSpecification = new StreamSpecification { StreamEnabled = true, StreamViewType = "KEYS_ONLY" },
                TableClass = "STANDARD_INFREQUENT_ACCESS",
                DeletionProtectionEnabled = true,
                Tags = { new Tag { Key = "team", Value = "web" } },
            },
            Token);
        await PutAsync("sessions", "a");
        await DynaAsync("backup protect sessions --days 7");
        await DynaAsync("backup schedule sessions --every 1d --keep 3");
        await WaitForArchiveAsync();
        long expiry = (NowMs / 1000) - 60;
        await _client.ExecuteStatementAsync(
            new ExecuteStatementRequest
            {
                Statement = $"INSERT INTO \"sessions\" VALUE {{'pk': 'expiring', 'until': {expiry}}}",
            },
            Token);
        string time = await MarkAsync();
        await _client.UpdateTimeToLiveAsync("sessions", "until", enabled: true, Token);
        string catalog = Directory.EnumerateDirectories(
            Path.Combine(_folder.Path, "archive"), "catalog", SearchOption.AllDirectories).Single();
        string[] before = Directory.GetFiles(catalog);
        await WaitForArchiveAsync();
        await Eventually.IsSoAsync(
            "the archive has the settings",
            () => Task.FromResult(Directory.GetFiles(catalog).Except(before).Count() > 2));
        await StopAsync();
        return time;
    }

    /// <summary>Waits until the archive alone has the protected table up to the next whole second.</summary>
    private async Task WaitForArchiveAsync()
    {
        DateTimeOffset wanted = DateTimeOffset.FromUnixTimeMilliseconds(NowMs + 1000);
        await Eventually.IsSoAsync("the journal is archived", async () =>
            JsonNode.Parse(await DynaAsync("backup status --json"))!["tables"]![0]! is var table
            && (bool)table["isRestorable"]! && (DateTimeOffset?)table["latest"] >= wanted
                ? null
                : table.ToJsonString());
    }

    private async Task StartAsync(string data, int groups)
    {
        _server = await ServerProcess.StartAsync(
            Path.Combine(_folder.Path, data),
            [
                "--groups", $"{groups}", "--disk-reserve", "0", "--journal-interval", "1s",
                "--archive", Directory.CreateDirectory(Path.Combine(_folder.Path, "archive")).FullName,
            ]);
        _client = new DynaClient(new DynaClientOptions { Endpoints = [Grpc], Deadline = Eventually.Patience });
        await Eventually.IsSoAsync(
            "the archive is usable",
            async () => (string?)JsonNode.Parse(await DynaAsync("backup status --json"))!["problem"]);
    }

    /// <summary>kill -9.</summary>
    private async Task StopAsync()
    {
        if (_server is not null)
        {
            await _client.DisposeAsync();
            await _server.DisposeAsync();
            _server = null;
        }
    }

    private async Task CreateAsync(string table, string key)
    {
        await _client.CreateTableAsync(table, ("pk", "S"), token: Token);
        await PutAsync(table, key);
    }

    private Task<ExecuteStatementResponse> PutAsync(string table, string key) => _client.ExecuteStatementAsync(
        new ExecuteStatementRequest { Statement = $"INSERT INTO \"{table}\" VALUE {{'pk': '{key}'}}" }, Token);

    private async Task<string> KeysAsync(string table) => string.Join(
        ' ',
        (await _client.ScanPageAsync(new ScanRequest { TableName = table, ConsistentRead = true }, Token)).Items
            .Select(static item => item.Values["pk"].S).Order(StringComparer.Ordinal));

    /// <returns>The standard output of a command that must succeed.</returns>
    private async Task<string> DynaAsync(string command) => (await RunAsync(command, 0)).Output;

    /// <returns>Both outputs.</returns>
    private async Task<string> ExpectAsync(string command, int exitCode, string text)
    {
        (string output, string errors) = await RunAsync(command, exitCode);
        Assert.True((output + errors).Contains(text, StringComparison.Ordinal), $"{command}:\n{output}{errors}");
        return output + errors;
    }

    private async Task<(string Output, string Errors)> RunAsync(string command, int exitCode)
    {
        using DynaProcess dyna = new(_folder.Path, $"{command} --endpoint {Grpc}".Split(' '));
        (int code, string output, string errors) = await dyna.EndAsync();
        Assert.True(code == exitCode, $"{command} ended with {code}:\n{output}{errors}");
        return (output, errors);
    }
}
