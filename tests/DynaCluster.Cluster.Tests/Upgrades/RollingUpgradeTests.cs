using System.Globalization;
using Amazon.DynamoDBv2;
using DynaCluster.Chaos.Runs;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Upgrades;

/// <summary>Three nodes replaced by another build's one after the other, under load, with tables made and deleted at
/// every node meanwhile.</summary>
[Trait("Suite", "upgrade")]
public sealed class RollingUpgradeTests
{
    private const int Callers = 6;
    private const int TablesBefore = 3;
    private const uint Catalog = 0;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The procedures of docs/how-to/upgrade.md, one after the other.</summary>
    [Fact(Explicit = true)]
    public async Task An_upgrade_with_hold_level_is_rolled_back_repeated_and_finished_without_a_failed_request()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, FormerBuild.Server);
        await CheckUnderLoadAsync(trio, async () =>
        {
            await RestartAllAsync(trio, ServerBinary.Path, "--hold-level");
            await ExpectLevelAsync(trio, FeatureLevels.Lowest);
            await RestartAllAsync(trio, FormerBuild.Server);
            await RestartAllAsync(trio, ServerBinary.Path, "--hold-level");
            await ExpectLevelAsync(trio, FeatureLevels.Lowest);
            await RestartAllAsync(trio, ServerBinary.Path);
            await ExpectLevelAsync(trio, FeatureLevels.Supported);
        });
    }

    [Fact(Explicit = true)]
    public async Task A_cluster_of_level_1_is_upgraded_and_rolled_back_without_a_failed_request()
    {
        await using ServerTrio trio = await StartAtLevel1Async();
        await CheckUnderLoadAsync(trio, async () =>
        {
            await RestartAllAsync(trio, ServerBinary.Path);
            await ExpectLevelAsync(trio, FeatureLevels.Lowest);
            await RestartAllAsync(trio, FormerBuild.Server);
            await ExpectLevelAsync(trio, FeatureLevels.Lowest);
        });
    }

    /// <summary>The former version would reject a node of level 1 once the cluster has used a feature.</summary>
    [Fact(Explicit = true)]
    public async Task One_node_is_rolled_back_to_level_1_after_it_has_led_the_catalog()
    {
        await using ServerTrio trio = await StartAtLevel1Async();
        await CheckUnderLoadAsync(trio, async () =>
        {
            await RestartAsync(trio, 0, ServerBinary.Path);
            await Eventually.IsSoAsync("the upgraded node has led the catalog", async () =>
            {
                await trio.Watch.TransferAsync(Catalog, step: 0, Token);
                return await ReadLevelAsync(trio) == FeatureLevels.Lowest;
            });
            await ExpectLevelAsync(trio, FeatureLevels.Lowest);
            await RestartAllAsync(trio, FormerBuild.Server);
        });
    }

    private static async Task<ServerTrio> StartAtLevel1Async()
    {
        ServerTrio trio = await ServerTrio.StartAsync(
            Token, FormerBuild.Server, refine: static place => place with { Options = ["--hold-level"] });
        Assert.Equal(1u, await ReadLevelAsync(trio));
        return trio;
    }

    private static Task<uint> ReadLevelAsync(ServerTrio trio)
        => FormerBuild.ReadLevelAsync(trio.Nodes.Places[0].GrpcAddress);

    private static async Task ExpectLevelAsync(ServerTrio trio, uint level)
    {
        await Eventually.IsSoAsync($"the cluster has level {level}", async () => await ReadLevelAsync(trio) == level);
        using AmazonDynamoDBClient first = trio.CreateClient(preferred: 0);
        await JointWrites.CheckAsync(first);
    }

    internal static async Task RestartAllAsync(ServerTrio trio, string server, params string[] options)
    {
        foreach (int node in Enumerable.Range(0, ServerTrio.Count))
        {
            await WaitForStatusCheckAsync(trio, node);
            await RestartAsync(trio, node, server, options);
        }
    }

    private static Task WaitForStatusCheckAsync(ServerTrio trio, int node)
        => Eventually.IsSoAsync("dyna status --check exits with 0", async () =>
        {
            (int exitCode, string output) = await LabCli.RunInAsync(
                Path.GetTempPath(), "status", "--check", "--endpoint", trio.Nodes.Places[node].GrpcAddress);
            return exitCode == 0 ? null : output;
        });

    internal static async Task RestartAsync(ServerTrio trio, int node, string server, params string[] options)
    {
        Assert.True(await trio.Nodes.TerminateAsync(node), $"node {node + 1} did not stop by itself");
        trio.Nodes.Start(node, server, options);
        await trio.WaitUntilWholeAsync(Token);
    }

    internal static async Task CheckUnderLoadAsync(ServerTrio trio, Func<Task> procedure)
    {
        using AmazonDynamoDBClient any = trio.CreateClient();
        AmazonDynamoDBClient[] makers = [.. Enumerable.Range(0, ServerTrio.Count).Select(n => trio.CreateClient(n))];
        MixedLoad load = new(any, "mixed", Callers);
        await load.CreateTableAsync();
        await Clients.WaitForActiveAsync(trio.Nodes, "mixed");
        TableChurn[] tables = [.. makers.Select((maker, node) => new TableChurn(maker, any, $"n{node + 1}"))];
        using CancellationTokenSource stop = new();
        Task running = Task.WhenAll([load.RunAsync(stop.Token), .. tables.Select(churn => churn.RunAsync(stop.Token))]);
        while (tables.Any(static churn => churn.Made <= TablesBefore))
        {
            await Task.Delay(s_pause, TimeProvider.System, Token); // until making one takes as long as it usually does
        }

        try
        {
            await procedure();
        }
        finally
        {
            await stop.CancelAsync();
        }

        await running;
        await load.CheckAsync();
        foreach (TableChurn churn in tables)
        {
            await churn.CheckAsync();
        }

        Array.ForEach(makers, static maker => maker.Dispose());
        string[] failures = [.. load.Failures, .. tables.SelectMany(static churn => churn.Failures)];
        TestContext.Current.TestOutputHelper?.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{load.Requests} requests on items, {tables.Sum(static churn => churn.Made)} tables made; "
            + $"{failures.Length} failures"));
        Assert.True(failures.Length == 0, string.Join('\n', failures));
        (_, IReadOnlyList<string> differing) = await DigestCheck.RunAsync(trio.Watch, ServerTrio.Count, Token);
        Assert.Empty(differing);
    }
}
