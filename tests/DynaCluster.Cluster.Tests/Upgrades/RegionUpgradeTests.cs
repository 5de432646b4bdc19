using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Upgrades;

[Trait("Suite", "upgrade")]
public sealed class RegionUpgradeTests
{
    private const string Table = "global";

    private static readonly string[] s_names = ["us-east-1", "eu-west-1", "ap-south-1"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task An_upgrade_of_three_regions_fails_no_request_on_a_global_table()
    {
        await using ServerTrio us = await StartAsync(0), eu = await StartAsync(1), ap = await StartAsync(2);
        ServerTrio[] regions = [us, eu, ap];
        using AmazonDynamoDBClient first = us.CreateClient(), second = eu.CreateClient(), third = ap.CreateClient();
        MixedLoad[] loads = [.. new[] { first, second, third }.Select(
            static (client, at) => new MixedLoad(client, Table, callers: 1) { Owner = s_names[at] })];
        await loads[0].CreateTableAsync();
        await ShareAsync(regions, first);

        using CancellationTokenSource stop = new();
        Task running = Task.WhenAll(loads.Select(load => load.RunAsync(stop.Token)));
        foreach (ServerTrio region in regions)
        {
            await RollingUpgradeTests.RestartAllAsync(region, ServerBinary.Path);
        }

        await stop.CancelAsync();
        await running;
        await Task.WhenAll(loads.Select(static load => load.CheckAsync()));
        Assert.Empty(loads.SelectMany(static load => load.Failures));
        using AdminClient admin = new(us.Nodes.Places[0].GrpcAddress);
        foreach (string other in s_names[1..])
        {
            await Eventually.IsSoAsync($"{other} has the same items", async ()
                => await admin.VerifyTableAsync(Table, other, 1, Token) is { Differing: 0, Items: > 0 });
        }
    }

    /// <summary>At level 1, the former version keeps no run records, and rejects their absence once it has seen one.
    /// </summary>
    [Fact(Explicit = true)]
    public async Task A_region_of_level_1_replicates_after_one_node_was_upgraded_and_rolled_back()
    {
        await using ServerTrio us = await StartAsync(0, "--hold-level"), eu = await StartAsync(1, "--hold-level");
        using AmazonDynamoDBClient first = us.CreateClient(), second = eu.CreateClient();
        using AdminClient admin = new(us.Nodes.Places[0].GrpcAddress);
        await admin.AddRegionAsync(s_names[1], eu.Nodes.Places.Select(static node => node.GrpcAddress), Token);
        await RegionPair.ShareTableAsync(first, second, s_names[1]);

        foreach ((string key, string server) in new[] { ("new", ServerBinary.Path), ("back", FormerBuild.Server) })
        {
            await RollingUpgradeTests.RestartAsync(us, 2, server);
            await first.PutItemAsync(RegionPair.Table, RegionPair.Item($"us-{key}", "kept"), Token);
            await second.PutItemAsync(RegionPair.Table, RegionPair.Item($"eu-{key}", "kept"), Token);
            await Eventually.IsSoAsync("both writes have arrived", async ()
                => await RegionPair.ReadAsync(second, $"us-{key}") == "kept"
                    && await RegionPair.ReadAsync(first, $"eu-{key}") == "kept");
        }
    }

    private static Task<ServerTrio> StartAsync(int region, params string[] options) => ServerTrio.StartAsync(
        Token, FormerBuild.Server, groups: 1,
        node => node with { Options = ["--region", s_names[region], .. options] });

    private static async Task ShareAsync(ServerTrio[] regions, AmazonDynamoDBClient first)
    {
        using AdminClient admin = new(regions[0].Nodes.Places[0].GrpcAddress);
        foreach ((string name, ServerTrio region) in s_names.Zip(regions).Skip(1))
        {
            await admin.AddRegionAsync(name, region.Nodes.Places.Select(static node => node.GrpcAddress), Token);
            await Clients.WaitForActiveAsync(regions[0].Nodes, Table);
            ReplicationGroupUpdate update = new() { Create = new() { RegionName = name } };
            await first.UpdateTableAsync(new() { TableName = Table, ReplicaUpdates = [update] }, Token);
            await Clients.WaitForActiveAsync(region.Nodes, Table);
        }
    }
}
