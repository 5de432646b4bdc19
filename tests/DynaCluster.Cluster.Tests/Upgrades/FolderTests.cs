using System.IO.Compression;
using Amazon.DynamoDBv2;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Disasters;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Cluster.Tests.Policies;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Node.Cluster;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>Folders that another build was killed in are opened by this one: tables with local and global indexes, a
/// stream, time to live, all attribute types; half of the writes flushed, half only in the log.</summary>
public sealed class FolderTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_folder_of_format_1_is_whole_and_is_written_on()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-1.zip");
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(archive, folder.Path, Token);
        await OpenAsync(folder.Path);
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_2_asks_for_its_key()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-2.zip");
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(archive, folder.Path, Token);
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]);
        using AmazonDynamoDBClient stranger = Clients.Create(server.Endpoint, region: "us-east-1");
        using AmazonDynamoDBClient owner = new("EXAMPLE", "of-this-test-folder", (AmazonDynamoDBConfig)stranger.Config);
        await Assert.ThrowsAsync<AmazonDynamoDBException>(() => RegionPair.ReadAsync(stranger, "a"));
        Assert.Equal("kept", await RegionPair.ReadAsync(owner, "a"));
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_3_enforces_its_policies()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-3.zip");
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(archive, folder.Path, Token);
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]);
        PolicyCaller user = new(server, new("EXAMPLE", "of-this-test-folder"));
        PolicyCaller session = new(server, await StsClient.AssumeRoleAsync(server.Endpoint, user.Key, "job"));
        const string item = "{`TableName`:`orders`,`Key`:{`pk`:{`S`:`a`}}}";
        Assert.Equal("kept", (string?)(await user.AllowedAsync("GetItem", item))["Item"]!["v"]!["S"]);
        Assert.Contains("identity-based", await user.DeniedAsync("Scan", item));
        await session.AllowedAsync("Scan", item);
        Assert.Contains("resource-based", await session.DeniedAsync("DeleteItem", item));
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_4_and_its_archive_open_with_the_master_key()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-4.zip");
        using TemporaryFolder folder = new();
        (string data, string key) = (Path.Combine(folder.Path, "data"), Path.Combine(folder.Path, "key"));
        await ZipFile.ExtractToDirectoryAsync(archive, data, Token);
        await File.WriteAllTextAsync(key, string.Concat(Enumerable.Repeat("04", 32)), Token);
        await using ServerProcess server = await ServerProcess.StartAsync(
            data, ["--disk-reserve", "0", "--auth", "on", "--master-key", "file:" + key]);
        using AmazonDynamoDBClient stranger = Clients.Create(server.Endpoint, region: "us-east-1");
        using AmazonDynamoDBClient owner = new("EXAMPLE", "of-this-test-folder", (AmazonDynamoDBConfig)stranger.Config);
        async Task<string[]> ReadAsync(string table) =>
            [.. (await owner.ScanAsync(table, ["v"], Token)).Items.Select(static item => item["v"].S).Order()];
        Assert.Equal(["flushed", "logged"], await ReadAsync("orders"));
        string backup = Assert.Single((await owner.ListBackupsAsync(new(), Token)).BackupSummaries).BackupArn;
        await owner.RestoreTableFromBackupAsync(new() { BackupArn = backup, TargetTableName = "restored" }, Token);
        await Clients.WaitForActiveAsync(owner, "restored");
        Assert.Equal(["flushed"], await ReadAsync("restored"));
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_5_has_its_split_groups_and_restores_from_their_journals()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-5.zip");
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(archive, folder.Path, Token);
        await using ServerProcess server =
            await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0", "--journal-interval", "200ms"]);
        using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
        RoundTable table = new(client.Sdk) { Round = 3 };

        Assert.Single(
            (await client.Sdk.DescribeKinesisStreamingDestinationAsync(new() { TableName = RoundTable.Name }, Token))
                .KinesisDataStreamDestinations);
        await table.CheckAsync();
        await client.WaitUntilArchivedAsync(RoundTable.Name);
        await client.BeginRestoreAsync(RoundTable.Name, time: null, "restored");
        Assert.Equal(table.Expected, await client.ReadRestoredAsync());
        await table.WriteRoundAsync();
        await table.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_6_has_its_items_and_remembers_where_it_ran()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-6.zip");
        await using RunFolder folder = await RunFolder.CreateAsync();
        NodeSetup place = NodeSetup.In(folder, 0) with { Options = ["--site", "staging"] };
        await ZipFile.ExtractToDirectoryAsync(archive, place.Data, Token);
        Protocol.StoredRuns runs = RunsFile.Load(place.Data)!;
        Assert.Equal((2, 2), (runs.Own.Runs.Count, Assert.Single(runs.Others).Runs.Count));

        await using LocalCluster server = new([place], folder) { Groups = null };
        server.Start(0);
        await DiskCopies.UntilReadinessAsync(place.AdminPort, "last ran with --site production");
        await Eventually.IsSoAsync("it is confirmed", async ()
            => (await LabCli.RunInAsync(place.Data, "node", "confirm", "--data", place.Data)).ExitCode == 0);
        await DiskCopies.UntilReadinessAsync(place.AdminPort, "ok");
        using AmazonDynamoDBClient client = Clients.Create(place.Door.ToString());
        RoundTable table = new(client) { Round = 1 };
        await table.CheckAsync();
        await table.WriteRoundAsync();
        await table.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_7_keeps_its_mirror_closed_until_it_is_promoted()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-7.zip");
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(archive, folder.Path, Token);
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        using AdminClient admin = new(new Uri(server.Grpc).Authority);

        Assert.Equal("kept", (await client.GetItemAsync(RegionPair.Table, RegionPair.Key("a"), Token)).Item["v"].S);
        await Assert.ThrowsAnyAsync<AmazonDynamoDBException>(() => RegionPair.ReadAsync(client, "a"));
        await admin.RemoveRegionAsync("stretch-1", isLost: true, Token);
        await admin.PromoteTableAsync(RegionPair.Table, Token);
        Assert.Equal("kept", await RegionPair.ReadAsync(client, "a"));
    }

    [Fact(Explicit = true)]
    public async Task A_folder_of_format_8_restores_its_table_without_the_writes_that_changed_nothing()
    {
        string archive = Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/format-8.zip");
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(archive, folder.Path, Token);
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        using AdminClient admin = new(new Uri(server.Grpc).Authority);

        Assert.True(Assert.Single(await admin.ListJobsAsync(JobKind.Backup, "deleted", Token)).Backup.KeepsHistory);
        using DynaProcess restore = new(
            folder.Path,
            ["backup", "restore", "kept", "--at", "latest", "--to", "copy", "--endpoint", server.Endpoint]);
        Assert.Equal(0, (await restore.EndAsync()).Item1);
        Assert.Equal(["a 1", "b 1"], (await client.ScanAsync(new("copy") { ConsistentRead = true }, Token)).Items
            .Select(static item => $"{item["pk"].S} {item["v"].S}").Order());
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "upgrade")]
    public async Task A_folder_of_the_former_build_is_whole_and_is_written_on()
    {
        string server = FormerBuild.Server;
        using TemporaryFolder folder = new();
        string[] options = ["--groups", "2", "--disk-reserve", "0"];
        await using (ServerProcess first = await ServerProcess.StartAsync(folder.Path, options, binary: server))
        {
            using AmazonDynamoDBClient client = Clients.Create(first.Endpoint);
            await new FolderContents(client).WriteFlushedPartAsync();
            first.Terminate();
            await first.WaitForExitAsync(TimeSpan.FromSeconds(30));
        }

        await using (ServerProcess second = await ServerProcess.StartAsync(folder.Path, options, binary: server))
        {
            using AmazonDynamoDBClient client = Clients.Create(second.Endpoint);
            await new FolderContents(client).WriteOtherPartAsync();
            second.Kill();
            await second.WaitForExitAsync(TimeSpan.FromSeconds(30));
        }

        await OpenAsync(folder.Path);
    }

    /// <summary>Twice: what this build writes on stands in the log behind what the other one has written.</summary>
    private static async Task OpenAsync(string folder)
    {
        for (int start = 0; start < 2; start++)
        {
            await using ServerProcess server = await ServerProcess.StartAsync(folder, ["--disk-reserve", "0"]);
            using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
            DynaClientOptions options = new() { Endpoints = [new Uri(server.Grpc).Authority] };
            await using DynaClient streams = new(options);
            FolderContents contents = new(client);
            await contents.CheckAsync(streams, Token);
            await contents.WriteOnAsync();
            await JointWrites.CheckAsync(client);
            server.Kill();
            await server.WaitForExitAsync(TimeSpan.FromSeconds(30));
        }
    }
}
