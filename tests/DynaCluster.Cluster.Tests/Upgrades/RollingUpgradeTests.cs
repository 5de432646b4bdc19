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
        uint former = await ReadLevelAsync(trio);
        await CheckUnderLoadAsync(trio, former, async () =>
        {
            await UpgradeAsync(trio, former, "--hold-level");
            await ExpectLevelAsync(trio, former);
            await RestartAllAsync(trio, FormerBuild.Server);
            await UpgradeAsync(trio, former, "--hold-level");
            await ExpectLevelAsync(trio, former);
            await RestartAllAsync(trio, ServerBinary.Path);
            await ExpectLevelAsync(trio, FeatureLevels.Supported);
        });
    }

    [Fact(Explicit = true)]
    public async Task An_upgrade_fails_no_request_of_the_SDK_and_answers_nothing_that_did_not_happen()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, FormerBuild.Server);
        uint former = await ReadLevelAsync(trio);
        await CheckUnderLoadAsync(trio, former, () => UpgradeAsync(trio, former));
    }

    /// <summary>On folders that this build has served from.</summary>
    [Fact(Explicit = true)]
    public async Task The_way_back_fails_no_request_of_the_SDK_and_answers_nothing_that_did_not_happen()
    {
        string former = FormerBuild.Server;
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, former);
        uint level = await ReadLevelAsync(trio);
        await Task.WhenAll(Enumerable.Range(0, ServerTrio.Count).Select(trio.Nodes.TerminateAsync));
        foreach (int node in Enumerable.Range(0, ServerTrio.Count))
        {
            trio.Nodes.Start(node, ServerBinary.Path, "--hold-level"); // the run records of level 15 end the way back
        }

        await trio.WaitUntilWholeAsync(Token);
        await CheckUnderLoadAsync(trio, level, () => RestartAllAsync(trio, former));
    }

    /// <summary>The way back ends there: it would write over what transactions hold.</summary>
    [Fact(Explicit = true)]
    public async Task An_older_program_stops_in_front_of_a_transaction_over_several_groups()
    {
        Assert.SkipWhen(
            await FormerBuild.FindLevelAsync() >= FeatureLevels.Transactions,
            "the former version supports such transactions");
        string former = FormerBuild.Server;
        await using ServerTrio trio = await ServerTrio.StartAsync(Token);
        using AmazonDynamoDBClient any = trio.CreateClient();
        Assert.True(await JointWrites.TryAsync(any));
        await trio.Nodes.TerminateAsync(0);
        Assert.True(await JointWrites.TryAsync(any));
        trio.Nodes.Start(0, former);
        await Eventually.IsSoAsync("it has stopped", () => Task.FromResult(!trio.Nodes.IsRunning(0)));
        Assert.True(await JointWrites.TryAsync(any)); // the others are a majority
        trio.Nodes.Start(0);
        await trio.WaitUntilWholeAsync(Token);
        Assert.True(await JointWrites.TryAsync(any));
    }

    /// <summary>What docs/reference/development-builds.md asks for where builds of format 1 without request ids are
    /// stopped.</summary>
    private static async Task GiveCatalogAwayAsync(ServerTrio trio, int node)
    {
        while (await trio.Watch.LeaderAsync(Catalog, Token) is not { } leader || leader == node)
        {
            await trio.Watch.TransferAsync(Catalog, step: 0, Token);
            await Task.Delay(s_pause, TimeProvider.System, Token);
        }
    }

    private static Task<uint> ReadLevelAsync(ServerTrio trio)
        => FormerBuild.ReadLevelAsync(trio.Nodes.Places[0].GrpcAddress);

    /// <summary>Also tries a feature that would prevent a rollback to the lowest level.</summary>
    private static async Task ExpectLevelAsync(ServerTrio trio, uint level)
    {
        await Eventually.IsSoAsync($"the cluster has level {level}", async () => await ReadLevelAsync(trio) == level);
        using AmazonDynamoDBClient first = trio.CreateClient(preferred: 0);
        Assert.Equal(level >= FeatureLevels.Transactions, await JointWrites.TryAsync(first));
    }

    private static async Task UpgradeAsync(ServerTrio trio, uint formerLevel, params string[] options)
    {
        foreach (int node in Enumerable.Range(0, ServerTrio.Count))
        {
            await WaitForStatusCheckAsync(trio, node);
            if (formerLevel == FeatureLevels.Lowest)
            {
                await GiveCatalogAwayAsync(trio, node);
            }

            await RestartAsync(trio, node, ServerBinary.Path, options);
        }
    }

    internal static async Task RestartAllAsync(ServerTrio trio, string server)
    {
        foreach (int node in Enumerable.Range(0, ServerTrio.Count))
        {
            await WaitForStatusCheckAsync(trio, node);
            await RestartAsync(trio, node, server);
        }
    }

    private static Task WaitForStatusCheckAsync(ServerTrio trio, int node)
        => Eventually.IsSoAsync("dyna status --check exits with 0", async () =>
        {
            (int exitCode, string output) = await LabCli.RunInAsync(
                Path.GetTempPath(), "status", "--check", "--endpoint", trio.Nodes.Places[node].GrpcAddress);
            return exitCode == 0 ? null : output;
        });

    private static async Task RestartAsync(ServerTrio trio, int node, string server, params string[] options)
    {
        Assert.True(await trio.Nodes.TerminateAsync(node), $"node {node + 1} did not stop by itself");
        trio.Nodes.Start(node, server, options);
        await trio.WaitUntilWholeAsync(Token);
    }

    private static async Task CheckUnderLoadAsync(ServerTrio trio, uint formerLevel, Func<Task> procedure)
    {
        using AmazonDynamoDBClient any = trio.CreateClient();
        AmazonDynamoDBClient[] makers = [.. Enumerable.Range(0, ServerTrio.Count).Select(n => trio.CreateClient(n))];
        MixedLoad load = new(any, "mixed", Callers);
        await load.CreateTableAsync();
        await Clients.WaitForActiveAsync(trio.Nodes, "mixed"); // an earlier build may deny it before
        TableChurn[] tables = [.. makers.Select((maker, node) => new TableChurn(maker, any, $"n{node + 1}")
        {
            MayMissNewTables = formerLevel == FeatureLevels.Lowest,
        })];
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
