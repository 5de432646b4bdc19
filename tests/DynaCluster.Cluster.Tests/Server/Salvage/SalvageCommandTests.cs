using System.Text;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server.Salvage;

/// <summary>Salvages of a single server with two data groups.</summary>
[Trait("Suite", "disasters")]
public sealed class SalvageCommandTests : IDisposable
{
    private readonly SalvageSite _site = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string[] Old => [_site.At("old")];

    public void Dispose() => _site.Dispose();

    [Fact(Explicit = true)]
    public async Task Unflushed_items_return_with_their_index_and_the_users_come_from_a_separate_file()
    {
        int round = await FillAsync(more: _ => _site.DynaAsync("old", "keys create --user reader"));
        string report = await _site.SalvageAsync(Old, "--to archive");
        Assert.Contains("No write that was acknowledged", report, StringComparison.Ordinal);
        await using ServerProcess server = await _site.RestoreAsync(report);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = round }.CheckAsync();
        string identities = File.ReadAllText(Assert.Single(Directory.GetFiles(_site.Path, "*.json")));
        Assert.Matches("\"secret\": \"[^\"]+", identities);
    }

    [Fact(Explicit = true)]
    public async Task Both_halves_of_a_split_are_salvaged()
    {
        int round = await FillAsync(more: _ => _site.DynaAsync("old", "group split 1"));
        await using (ServerProcess again = await ServerProcess.StartAsync(Old[0]))
        {
            using AmazonDynamoDBClient writer = Clients.Create(again.Endpoint);
            await new RoundTable(writer) { Round = round++ }.WriteRoundAsync();
        }

        string report = await _site.SalvageAsync(Old, "--to archive");
        Assert.Equal(3, Regex.Count(report, "Hashes "));
        await using ServerProcess server = await _site.RestoreAsync(report);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = round }.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_split_that_is_only_in_the_log_creates_its_child()
    {
        int round = await FillAsync(isKilled: false);
        await Shell.MustAsync($"cp -a {Old[0]}/groups {_site.At("unsplit")}");
        await using (ServerProcess again = await ServerProcess.StartAsync(Old[0]))
        {
            using AmazonDynamoDBClient writer = Clients.Create(again.Endpoint);
            await new RoundTable(writer) { Round = round++ }.WriteRoundAsync();
            await _site.DynaAsync("old", "group split 1");
        }

        await Shell.MustAsync($"rm -r {Old[0]}/groups && mv {_site.At("unsplit")} {Old[0]}/groups");
        string report = await _site.SalvageAsync(Old, "--to archive");
        Assert.Contains(": group 3 in ", report, StringComparison.Ordinal);
        await using ServerProcess server = await _site.RestoreAsync(report);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = round }.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task An_export_of_encrypted_data_needs_the_key_and_plaintext_and_can_be_imported()
    {
        string key = _site.CreateKey("master.key");
        await FillAsync(["--master-key", key]);
        Assert.Contains("Add --master-key", await _site.SalvageAsync(Old, "--to out --export", 1));
        Assert.Contains("Add --plaintext", await _site.SalvageAsync(Old, $"--to out --export --master-key {key}", 1));
        Assert.False(Directory.Exists(_site.At("out")));

        string report = await _site.SalvageAsync(Old, $"--to out --export --master-key {key} --plaintext");
        await using ServerProcess server = await ServerProcess.StartAsync(_site.At("new"));
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await Clients.CreateTableAsync(client, "copy");
        await _site.DynaAsync("new", $"import --table copy {Regex.Match(report, @", in (\S+)").Groups[1].Value}");
        Assert.Equal(RoundTable.Keys * 4 / 5, (await SalvageSite.ScanAsync(client, "copy")).Count);
    }

    [Fact(Explicit = true)]
    public async Task A_staging_copy_needs_its_own_archive_and_key_and_has_no_access_keys()
    {
        (string key, string other) = (_site.CreateKey("master.key"), _site.CreateKey("staging.key"));
        int round = await FillAsync(["--master-key", key, "--archive", _site.At("production")], async _ =>
        {
            await _site.DynaAsync("old", "keys create --user reader");
            await _site.DynaAsync("old", $"backup create {RoundTable.Name}");
        });
        string staging = $"--staging --master-key {key} --to-master-key";
        Assert.Contains("key of its own", await _site.SalvageAsync(Old, $"--to archive {staging} {key}", 1));
        Assert.Contains("cluster itself", await _site.SalvageAsync(Old, $"--to production {staging} {other}", 1));

        string report = await _site.SalvageAsync(Old, $"--to archive {staging} {other}");
        await using ServerProcess server = await _site.RestoreAsync(report, "--master-key", other);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = round }.CheckAsync();
        string name = SalvageSite.NewServerOf(report);
        Assert.Contains("reader", await _site.DynaAsync(name, "users list"));
        Assert.DoesNotContain("keyId", await _site.DynaAsync(name, "keys list --json"));
    }

    [Fact(Explicit = true)]
    public async Task Without_the_catalog_and_a_group_the_rest_is_written_only_if_that_is_allowed()
    {
        await FillAsync(isKilled: false);
        Array.ForEach(["groups/0", "groups/2", "raftlog"], name => Directory.Delete(_site.At($"old/{name}"), true));
        const string Missing = "No directory has the items with the hashes 8000000000000000-ffffffffffffffff";
        Assert.Contains(Missing, await _site.SalvageAsync(Old, "--to archive", 1));
        Assert.False(Directory.Exists(_site.At("archive")));

        string report = await _site.SalvageAsync(Old, "--to archive --allow-missing");
        Assert.All([Missing, "have no catalog", "only its flushed data"], line => Assert.Contains(line, report));
        await using ServerProcess server = await _site.RestoreAsync(report);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        Assert.InRange((await SalvageSite.ScanAsync(client, RoundTable.Name)).Count, 5, 27);
        Assert.Contains(Missing, await _site.DynaAsync(SalvageSite.NewServerOf(report), "backup list --lost"));
    }

    [Fact(Explicit = true)]
    public async Task A_damaged_block_costs_only_the_hashes_that_the_report_names()
    {
        await FillAsync(more: client => RoundTable.CreateBulkAsync(client, "bulk", mebibytes: 8), isKilled: false);
        FileInfo file = new DirectoryInfo(_site.At("old/groups/1/state")).GetFiles("*.sst").MaxBy(one => one.Length)!;
        byte[] content = File.ReadAllBytes(file.FullName);
        content[content.Length / 2] ^= 1;
        File.WriteAllBytes(file.FullName, content);
        Assert.Contains("table bulk are missing", await _site.SalvageAsync(Old, "--to archive", 1));
        Assert.EndsWith("dynacluster.archive", Assert.Single(Directory.GetFileSystemEntries(_site.At("archive"))));

        string report = await _site.SalvageAsync(Old, "--to archive --allow-missing");
        ulong[] lost = [.. Regex.Match(report, "because the hashes (.{16})-(.{16})").Groups.Values.Skip(1)
            .Select(static hash => Convert.ToUInt64(hash.Value, 16))];
        await using ServerProcess server = await _site.RestoreAsync(report);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        string[] missing = [.. Enumerable.Range(0, 128).Select(static key => $"{key}")
            .Except((await SalvageSite.ScanAsync(client, "bulk")).Select(static item => item["pk"].S))];
        Assert.InRange(missing.Length, 1, 16);
        Assert.All(missing, key => Assert.InRange(HashOf(key), lost[0], lost[1]));
    }

    [Fact(Explicit = true)]
    public async Task The_report_says_that_the_archive_is_newer_than_an_old_copy()
    {
        string[] options = ["--archive", _site.At("archive"), "--journal-interval", "200ms"];
        int round = await FillAsync(options, _ => _site.DynaAsync("old", $"backup protect {RoundTable.Name}"));
        await Shell.MustAsync($"cp -a {Old[0]} {_site.At("copy")}");
        await using (ServerProcess again = await ServerProcess.StartAsync(Old[0], options))
        {
            using AmazonDynamoDBClient writer = Clients.Create(again.Endpoint);
            await new RoundTable(writer) { Round = round }.WriteRoundAsync();
            await _site.DynaAsync("old", $"backup create {RoundTable.Name}");
            Assert.Contains("is in use", await _site.SalvageAsync([], $"--data {Old[0]} --to out", 1));
        }

        Assert.DoesNotContain("may be newer", await _site.SalvageAsync(Old, "--to archive"));
        string report = await _site.SalvageAsync([_site.At("copy")], "--to archive");
        Assert.Contains("The archive may be newer", report, StringComparison.Ordinal);
        Assert.Contains("both node 1", await _site.SalvageAsync([.. Old, _site.At("copy")], "--to out", 1));
        Assert.Contains("never changes its input", await _site.SalvageAsync(Old, "--to old/archive", 1));

        await using ServerProcess server = await _site.RestoreAsync(report);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = round }.CheckAsync();
        DescribeContinuousBackupsResponse recovery =
            await client.DescribeContinuousBackupsAsync(new() { TableName = RoundTable.Name }, Token);
        Assert.Equal(
            PointInTimeRecoveryStatus.ENABLED,
            recovery.ContinuousBackupsDescription.PointInTimeRecoveryDescription.PointInTimeRecoveryStatus);
    }

    private static ulong HashOf(string key) => KeyCodec.Hash(
        new AttributeView([(byte)AttributeType.String, (byte)key.Length, .. Encoding.UTF8.GetBytes(key)]));

    /// <returns>The last round of the table.</returns>
    private async Task<int> FillAsync(
        string[]? options = null, Func<AmazonDynamoDBClient, Task>? more = null, bool isKilled = true)
    {
        await using ServerProcess server = await ServerProcess.StartAsync(Old[0], ["--groups", "2", .. options ?? []]);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        RoundTable table = await RoundTable.CreateAsync(client);
        await (more?.Invoke(client) ?? Task.CompletedTask);
        await table.WriteRoundAsync();
        if (!isKilled)
        {
            server.Terminate();
            await server.WaitForExitAsync(Eventually.Patience);
        }

        return table.Round;
    }
}
