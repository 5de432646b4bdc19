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
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardS02_A_cluster_goes_over_under_load_from_the_former_version()
    {
        string former = FormerBuild.Server;
        using SecureSite site = new();
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, former, groups: 2, tls: site.AsNode with { FallsBack = true });
        using AmazonDynamoDBClient open = trio.CreateClient();
        MixedLoad before = new(open, "before", callers: 4);
        await before.CreateTableAsync();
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
    }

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
