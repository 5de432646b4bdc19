using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using DynaCluster.Chaos.Runs;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>The steps of docs/how-to/security.md for a cluster that runs.</summary>
[Trait("Suite", "upgrade")]
public sealed class ProtectionUpgradeTests
{
    /// <summary>The first data directory format whose nodes keep run records, as those of an upgraded cluster do.
    /// </summary>
    private const int RunRecordFormat = 6;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardS02_A_cluster_goes_over_under_load_and_then_no_older_program_opens_its_folders()
    {
        string former = FormerBuild.Server;
        using SecureSite site = new();
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, former, groups: 2, tls: site.AsNode with { FallsBack = true });
        using AmazonDynamoDBClient open = trio.CreateClient();
        MixedLoad before = new(open, "before", callers: 4);
        await before.CreateTableAsync();
        int formerFormat = await ReadManifestAsync(trio, "format");
        await Clients.WaitForActiveAsync(trio.Nodes, "before"); // an earlier build may deny it until then
        await RestartUnderLoadAsync(trio, before, [.. site.Options, "--clear-node-port", "--auth", "observe"]);
        int written = (await open.ScanAsync(new() { TableName = "before", ConsistentRead = true }, Token)).Items.Count;

        using AdminClient admin = new(trio.Nodes.Places[0].GrpcAddress, site.Security);
        Assert.NotEmpty((await admin.AuthReportAsync(Token)).Nodes.SelectMany(static node => node.Callers));
        await Eventually.IsSoAsync("there is a key", async () => (await admin.ListKeysAsync(Token)).Keys.Count == 1);
        await admin.RequireCredentialsAsync(Token);
        await Assert.ThrowsAsync<AmazonDynamoDBException>(() => open.ListTablesAsync(Token));

        using AmazonDynamoDBClient signed = site.CreateClient(trio.Nodes.Places.Select(static place => place.Door));
        MixedLoad after = new(signed, "after", callers: 4);
        await after.CreateTableAsync();
        await RestartUnderLoadAsync(trio, after, site.Options);
        Assert.Equal(written, (await signed.ScanAsync(new() { TableName = "before" }, Token)).Items.Count);
        (_, IReadOnlyList<string> differing) = await DigestCheck.RunAsync(trio.Watch, ServerTrio.Count, Token);
        Assert.Empty(differing);

        Assert.Equal(RunRecordFormat, await ReadManifestAsync(trio, "minimumReader"));
        if (formerFormat < RunRecordFormat)
        {
            await trio.Nodes.TerminateAsync(0);
            trio.Nodes.Start(0, former);
            await Eventually.IsSoAsync("it has stopped", () => Task.FromResult(!trio.Nodes.IsRunning(0)));
            Assert.Contains(
                "written by a newer dynacluster", await File.ReadAllTextAsync(trio.Nodes.Places[0].Log, Token));
        }
    }

    private static async Task<int> ReadManifestAsync(ServerTrio trio, string member) => (int)JsonNode.Parse(
        await File.ReadAllTextAsync(Path.Combine(trio.Nodes.Places[0].Data, "dynacluster.folder"), Token))![member]!;

    private static async Task RestartUnderLoadAsync(ServerTrio trio, MixedLoad load, string[] options)
    {
        using CancellationTokenSource stop = new();
        Task running = load.RunAsync(stop.Token);
        foreach (int node in Enumerable.Range(0, ServerTrio.Count))
        {
            Assert.True(await trio.Nodes.TerminateAsync(node));
            trio.Nodes.Start(node, ServerBinary.Path, options);
            await trio.WaitUntilWholeAsync(Token);
        }

        await stop.CancelAsync();
        await running;
        await load.CheckAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"{load.Requests} requests, {load.Failures.Count} failures");
        Assert.True(load.Failures.IsEmpty, string.Join('\n', load.Failures));
    }
}
