using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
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

    private static Task<ServerTrio> StartAsync(int region) => ServerTrio.StartAsync(
        Token, FormerBuild.Server, groups: 1, node => node with { Options = ["--region", s_names[region]] });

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
