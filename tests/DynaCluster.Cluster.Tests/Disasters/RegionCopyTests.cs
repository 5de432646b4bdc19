using System.Net;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Salvage;
using DynaCluster.Processes;
using static DynaCluster.Cluster.Tests.Disasters.DiskCopies;
using static DynaCluster.Cluster.Tests.Replication.RegionPair;

namespace DynaCluster.Cluster.Tests.Disasters;

/// <summary>Two regions of one server each, whose data directories are cloned and reverted.</summary>
[Trait("Suite", "disasters")]
public sealed class RegionCopyTests : IAsyncLifetime
{
    private const string Us = "us-east-1";
    private const string Eu = "eu-west-1";

    private readonly SalvageSite _site = new();
    private readonly Dictionary<string, (ServerProcess Process, AmazonDynamoDBClient Sdk)> _servers = [];
    private readonly Dictionary<string, string> _grpcPorts = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private AmazonDynamoDBClient InUs => _servers[Us].Sdk;

    private AmazonDynamoDBClient InEu => _servers[Eu].Sdk;

    public async ValueTask InitializeAsync()
    {
        try
        {
            await StartAsync(Us, Us);
            await StartAsync(Eu, Eu);
            await _site.DynaAsync(Us, $"region add {Eu} --endpoints 127.0.0.1:{_grpcPorts[Eu]}");
            await ShareTableAsync(InUs, InEu, Eu);
            await Task.WhenAll(UntilKeepsRunRecordAsync(_site.At(Us)), UntilKeepsRunRecordAsync(_site.At(Eu)));
        }
        catch
        {
            await DisposeAsync(); // xUnit does not call it after a failed start
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string name in _servers.Keys.ToArray())
        {
            await KillAsync(name);
        }

        _site.Dispose();
    }

    [Fact(Explicit = true)]
    public async Task A_reverted_region_stops_and_rejoins_with_its_own_settings_and_a_backup()
    {
        string arn = (await InEu.DescribeTableAsync(Table, Token)).Table.TableArn;
        await InEu.TagResourceAsync(new() { ResourceArn = arn, Tags = [new() { Key = "team", Value = "a" }] }, Token);
        await InEu.UpdateTableAsync(new() { TableName = Table, DeletionProtectionEnabled = true }, Token);
        await _site.DynaAsync(Eu, $"backup protect {Table}");
        await Clients.CreateTableAsync(InEu, "local");
        string snapshot = await SnapshotAsync(_site.At(Eu), _servers[Eu].Process.Id);
        await InUs.DeleteItemAsync(Table, Key("before the replica"), Token);
        await InUs.PutItemAsync(Table, Item("after", "1"), Token);
        await Clients.CreateTableAsync(InUs, "newer");
        await InUs.UpdateTableAsync(
            new() { TableName = "newer", ReplicaUpdates = [new() { Create = new() { RegionName = Eu } }] }, Token);
        await UntilActiveAsync(InEu, "newer");
        await Eventually.IsSoAsync("it has arrived", async () => await ReadAsync(InEu, "after") == "1");
        await KillAsync(Eu);
        await RevertAsync(_site.At(Eu), snapshot);
        await StartAsync(Eu, Eu);

        await UntilStoppedAsync(InEu);
        await InEu.PutItemAsync("local", Key("works"), Token);
        await UntilStatusAsync(Us, $"{Eu}: rolled back");
        await UntilStatusAsync(Eu, "because this region was rolled back");
        Assert.Contains("dyna region rejoin", await _site.DynaAsync(Eu, "status --check", 1));
        Assert.Contains("in that region", await _site.DynaAsync(Us, "region rejoin", 1));
        Runbook runbook = new("runbooks/snapshots.md", _site.Path);
        string output = await runbook.RunAsync("dyna region rejoin", Runbook.Data, _site.At(Eu));
        await Task.WhenAll(UntilActiveAsync(InEu, Table), UntilActiveAsync(InEu, "newer"));

        Assert.Equal((null, "1"), (await ReadAsync(InEu, "before the replica"), await ReadAsync(InEu, "after")));
        await InEu.PutItemAsync(Table, Item("rejoined", "1"), Token);
        await Eventually.IsSoAsync("it has arrived", async () => await ReadAsync(InUs, "rejoined") == "1");
        await _site.DynaAsync(Us, $"region verify {Table} --region {Eu}");
        Assert.Equal(
            "team", Assert.Single((await InEu.ListTagsOfResourceAsync(new() { ResourceArn = arn }, Token)).Tags).Key);
        Assert.True((await InEu.DescribeTableAsync(Table, Token)).Table.DeletionProtectionEnabled);
        Assert.Contains(Table, await _site.DynaAsync(Eu, "backup status"));
        await _site.DynaAsync(Eu, $"backup restore {Regex.Match(output, "arn:.*").Value} --to before");
        Assert.Equal("before the replica", Assert.Single(await SalvageSite.ScanAsync(InEu, "before"))["pk"].S);
        Assert.Contains("not rolled back", await runbook.RunAsync("dyna region rejoin", Runbook.Data, _site.At(Eu)));
    }

    [Fact(Explicit = true)]
    public async Task A_table_from_before_its_replication_must_be_deleted_before_the_region_rejoins()
    {
        await Clients.CreateTableAsync(InEu, "late");
        string snapshot = await SnapshotAsync(_site.At(Eu), _servers[Eu].Process.Id);
        await InEu.UpdateTableAsync(
            new() { TableName = "late", ReplicaUpdates = [new() { Create = new() { RegionName = Us } }] }, Token);
        await UntilActiveAsync(InUs, "late");
        await InUs.PutItemAsync("late", Key("new"), Token);
        await KillAsync(Eu);
        await RevertAsync(_site.At(Eu), snapshot);
        await StartAsync(Eu, Eu);
        await UntilStatusAsync(Eu, "because this region was rolled back");

        Assert.Contains("`dyna backup create late`", await _site.DynaAsync(Eu, "region rejoin", 1));
        await _site.DynaAsync(Eu, "backup create late");
        await InEu.DeleteTableAsync("late", Token);
        await _site.DynaAsync(Eu, "region rejoin");
        await UntilActiveAsync(InEu, "late");
        Assert.Equal("new", Assert.Single(await SalvageSite.ScanAsync(InEu, "late"))["pk"].S);
    }

    [Fact(Explicit = true)]
    public async Task HazardX5_A_clone_of_a_region_is_stopped_and_changes_nothing_in_production()
    {
        string snapshot = await SnapshotAsync(_site.At(Eu), _servers[Eu].Process.Id);
        await UntilRecordedAsync(snapshot, _site.At(Us));
        Directory.Move(snapshot, _site.At("clone"));
        _servers[Us].Process.Pause();
        await StartAsync("clone", Eu);
        await _servers["clone"].Sdk.DeleteItemAsync(Table, Key("before the replica"), Token);
        _servers[Us].Process.Continue();

        await UntilStoppedAsync(_servers["clone"].Sdk);
        await UntilStatusAsync("clone", "another copy of this region is running");
        Assert.Contains("This is a clone", await _site.DynaAsync("clone", "region rejoin", 1));
        await InUs.PutItemAsync(Table, Item("after", "1"), Token);
        await Eventually.IsSoAsync("it has arrived", async () => await ReadAsync(InEu, "after") == "1");
        Assert.Equal("1", await ReadAsync(InUs, "before the replica"));
        string status = await _site.DynaAsync(Us, "region status --json");
        Assert.DoesNotContain(_grpcPorts["clone"], status, StringComparison.Ordinal);
        Assert.Contains("\"rolledBack\": false", status, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task If_both_regions_are_reverted_the_operator_names_the_source()
    {
        string older = await SnapshotAsync(_site.At(Eu), _servers[Eu].Process.Id);
        await InUs.PutItemAsync(Table, Item("kept", "1"), Token);
        await UntilRecordedAsync(older, _site.At(Us));
        string newer = await SnapshotAsync(_site.At(Us), _servers[Us].Process.Id);
        await UntilRecordedAsync(newer, _site.At(Eu));
        await Task.WhenAll(KillAsync(Us), KillAsync(Eu));

        // The older copy has recorded what the newer one lacks only if it has run beside the original.
        await RevertAsync(_site.At(Eu), older);
        await StartAsync(Us, Us);
        await StartAsync(Eu, Eu);
        await UntilStoppedAsync(InEu);
        await UntilRecordedAsync(newer, _site.At(Eu));
        await KillAsync(Us);
        await RevertAsync(_site.At(Us), newer);
        await StartAsync(Us, Us);
        await UntilStoppedAsync(InUs);
        await Task.WhenAll(UntilStatusAsync(Us, $"{Eu}: rolled back"), UntilStatusAsync(Eu, $"{Us}: rolled back"));

        Assert.Contains("All regions with", await _site.DynaAsync(Eu, "region rejoin", 1));
        Assert.Contains("first run", await _site.DynaAsync(Eu, $"region rejoin --source {Us}", 1));
        await _site.DynaAsync(Us, $"region rejoin --source {Us}");
        await UntilStatusAsync(Eu, "because this region was rolled back");
        await _site.DynaAsync(Eu, $"region rejoin --source {Us}");
        await UntilActiveAsync(InEu, Table);
        Assert.Equal("1", await ReadAsync(InEu, "kept"));
    }

    private static Task UntilStoppedAsync(AmazonDynamoDBClient client) => Eventually.IsSoAsync(
        "the table is stopped",
        async () => await Record.ExceptionAsync(() => ReadAsync(client, "any")) is AmazonDynamoDBException
        { StatusCode: HttpStatusCode.ServiceUnavailable } error
            && error.Message.Contains("dyna region rejoin", StringComparison.Ordinal));

    private static Task UntilActiveAsync(AmazonDynamoDBClient client, string table) => Eventually.IsSoAsync(
        $"{table} is active",
        async () => await Record.ExceptionAsync(() => client.GetItemAsync(table, Key("any"), Token)) is null);

    private Task UntilStatusAsync(string region, string text) => Eventually.IsSoAsync(
        text,
        async () => (await LabCli.RunInAsync(_site.Path, "region", "status", "--data", region)).Output
            .Contains(text, StringComparison.Ordinal));

    private async Task StartAsync(string name, string region)
    {
        string[] options = ["--region", region, "--journal-interval", "1s", "--grpc-port"];
        ServerProcess server =
            await ServerProcess.StartAsync(_site.At(name), [.. options, _grpcPorts.GetValueOrDefault(name, "0")]);
        _servers[name] = (server, Clients.Create(server.Endpoint));
        _grpcPorts[name] = $"{new Uri(server.Grpc).Port}";
    }

    private async Task KillAsync(string name)
    {
        _servers.Remove(name, out (ServerProcess Process, AmazonDynamoDBClient Sdk) server);
        TestContext.Current.TestOutputHelper?.WriteLine(server.Process.Output);
        server.Sdk.Dispose();
        await server.Process.DisposeAsync();
    }
}
