using System.Security.Cryptography;
using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>This version beside one that is older than the oldest supported version.</summary>
[Trait("Suite", "upgrade")]
public sealed class OlderVersionTests
{
    private const string Remedy = "Finish a rolling upgrade to commit fe19441a first, or stop all nodes";

    private static readonly TimeSpan s_shippingTime = TimeSpan.FromSeconds(3);
    private static readonly string[] s_options = ["--disk-reserve", "0", "--groups", "1"];
    private static readonly string[] s_ports = ["--port=0", "--grpc-port=0", "--node-port=0", "--admin-port=0"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_rolling_upgrade_is_refused_before_anything_is_stored_and_the_cluster_keeps_serving()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, FormerBuild.Refused);
        await RollingUpgradeTests.CheckUnderLoadAsync(trio, async () =>
        {
            Assert.True(await trio.Nodes.TerminateAsync(0));
            string[] before = HashStores(trio.Nodes.Places[0].Data);

            (int exitCode, string output) = await ServerProcess.RunAsync([.. trio.Nodes.ArgumentsOf(0)]);

            Assert.Equal((1, true), (exitCode, output.Contains(Remedy, StringComparison.Ordinal)));
            Assert.Equal(before, HashStores(trio.Nodes.Places[0].Data));
            trio.Nodes.Start(0, FormerBuild.Refused);
            await trio.WaitUntilWholeAsync(Token);
        });
    }

    [Fact(Explicit = true)]
    public async Task A_waiting_node_gives_up_when_the_others_return_with_their_old_version()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, FormerBuild.Refused);
        await StopAllAsync(trio);
        trio.Nodes.Start(0);
        await UntilLoggedAsync(trio, 0, "Cannot reach any node that stores the catalog");

        trio.Nodes.Start(1, FormerBuild.Refused);
        trio.Nodes.Start(2, FormerBuild.Refused);

        await UntilLoggedAsync(trio, 0, Remedy);
        await Eventually.IsSoAsync("it has stopped", () => Task.FromResult(!trio.Nodes.IsRunning(0)));
        trio.Nodes.Start(0, FormerBuild.Refused);
        await trio.WaitUntilWholeAsync(Token);
    }

    [Fact(Explicit = true)]
    public async Task A_node_that_was_left_out_of_a_full_stop_stays_out_until_it_is_upgraded()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, FormerBuild.Refused);
        await StopAllAsync(trio);
        trio.Nodes.Start(0);
        trio.Nodes.Start(1);
        await Task.WhenAll(UntilLoggedAsync(trio, 0, "DynamoDB API on"), UntilLoggedAsync(trio, 1, "DynamoDB API on"));

        trio.Nodes.Start(2, FormerBuild.Refused);

        await UntilLoggedAsync(trio, 0, "cannot return, because its version is older");
        using AdminClient admin = new(trio.Nodes.Places[0].GrpcAddress);
        await Eventually.IsSoAsync("the status names the cause", async () => (await admin.StatusAsync(Token)).Nodes
            .Any(static node => node.Silence.Contains("is older than commit fe19441a", StringComparison.Ordinal)));
        using AmazonDynamoDBClient client = trio.CreateClient(preferred: 0);
        await JointWrites.CheckAsync(client);
        await trio.Nodes.KillAsync(2);
        trio.Nodes.Start(2);
        await trio.WaitUntilWholeAsync(Token);
    }

    [Theory(Explicit = true)]
    [InlineData(true, Remedy)]
    [InlineData(false, "Its version is older than commit fe19441a")]
    public async Task Neither_version_joins_a_cluster_of_the_other(bool isSeedOlder, string reason)
    {
        using TemporaryFolder folder = new();
        (string older, string own) = (FormerBuild.Refused, ServerBinary.Path);
        await using ServerProcess seed = await ServerProcess.StartAsync(
            Path.Combine(folder.Path, "1"), s_options, binary: isSeedOlder ? older : own);
        using AdminClient admin = new(new Uri(seed.Grpc).Authority);
        string address = (await admin.StatusAsync(Token)).Nodes[0].Definition.NodeAddress;

        await using ServerProcess joiner = ServerProcess.Launch(
            [.. s_ports, "--data", Path.Combine(folder.Path, "2"), "--zone", "b", "--join", address],
            binary: isSeedOlder ? own : older);

        await joiner.WaitForExitAsync(Eventually.Patience);
        Assert.Contains(reason, joiner.Output, StringComparison.Ordinal);
        Assert.Single((await admin.StatusAsync(Token)).Nodes);
    }

    /// <summary>It would otherwise expire the files that incremental backups share, for example.</summary>
    [Fact(Explicit = true)]
    public async Task The_older_version_does_not_open_a_single_server_that_this_one_has_run()
    {
        using TemporaryFolder folder = new();
        await using (ServerProcess own = await ServerProcess.StartAsync(folder.Path, s_options))
        {
            own.Kill();
            await own.WaitForExitAsync(Eventually.Patience);
        }

        await using ServerProcess older =
            ServerProcess.Launch([.. s_ports, .. s_options, "--data", folder.Path], binary: FormerBuild.Refused);

        await older.WaitForExitAsync(Eventually.Patience);
        Assert.NotEqual(0, older.ExitCode);
        Assert.DoesNotContain("DynamoDB API on", older.Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task The_link_to_an_older_region_pauses_and_loses_nothing()
    {
        await using ServerTrio us = await StartRegionAsync("us-east-1"), eu = await StartRegionAsync("eu-west-1");
        using AmazonDynamoDBClient first = us.CreateClient(), second = eu.CreateClient();
        using AdminClient admin = new(us.Nodes.Places[0].GrpcAddress);
        await admin.AddRegionAsync("eu-west-1", eu.Nodes.Places.Select(static node => node.GrpcAddress), Token);
        await RegionPair.ShareTableAsync(first, second, "eu-west-1");

        await UpgradeAfterFullStopAsync(us);

        await Eventually.IsSoAsync("the link names the cause", async () => (await admin.RegionStatusAsync(Token))
            .Regions[0].Problem.Contains("runs a version older than commit fe19441a", StringComparison.Ordinal));
        await first.PutItemAsync(RegionPair.Table, RegionPair.Item("us", "kept"), Token);
        await second.PutItemAsync(RegionPair.Table, RegionPair.Item("eu", "kept"), Token);
        await Task.Delay(s_shippingTime, TimeProvider.System, Token);
        Assert.Equal((null, null), (await RegionPair.ReadAsync(second, "us"), await RegionPair.ReadAsync(first, "eu")));
        await UpgradeAfterFullStopAsync(eu);
        await Eventually.IsSoAsync("both writes have arrived", async () =>
            (await RegionPair.ReadAsync(second, "us"), await RegionPair.ReadAsync(first, "eu")) == ("kept", "kept"));
    }

    private static Task<ServerTrio> StartRegionAsync(string name) => ServerTrio.StartAsync(
        Token, FormerBuild.Refused, groups: 1, node => node with { Options = ["--region", name] });

    /// <summary>Also empties the logs, so that a wait for a line does not find that of the previous run.</summary>
    private static Task StopAllAsync(ServerTrio trio)
        => Task.WhenAll(Enumerable.Range(0, ServerTrio.Count).Select(async node =>
        {
            Assert.True(await trio.Nodes.TerminateAsync(node));
            await File.WriteAllTextAsync(trio.Nodes.Places[node].Log, "", Token);
        }));

    private static async Task UpgradeAfterFullStopAsync(ServerTrio trio)
    {
        await StopAllAsync(trio);
        foreach (int node in Enumerable.Range(0, ServerTrio.Count))
        {
            trio.Nodes.Start(node);
        }

        await trio.WaitUntilWholeAsync(Token);
    }

    private static Task UntilLoggedAsync(ServerTrio trio, int node, string text) => Eventually.IsSoAsync(
        $"node {node + 1} logs '{text}'",
        async () => await File.ReadAllTextAsync(trio.Nodes.Places[node].Log, Token) is var log
            && log.Contains(text, StringComparison.Ordinal) ? null : log);

    /// <summary>Leaves out the lock and the address of the admin port, which every start writes.</summary>
    private static string[] HashStores(string data) =>
    [
        .. from file in Directory.EnumerateFiles(data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
           where Path.GetFileName(file) is not ("dynacluster.lock" or Protocol.Channels.AdminAddress.FileName)
           select $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}",
    ];
}
