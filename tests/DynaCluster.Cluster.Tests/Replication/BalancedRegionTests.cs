using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Replication;

/// <summary>Regions whose own names for their nodes lead nowhere from outside, as behind a load balancer.</summary>
public sealed class BalancedRegionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Given_endpoints_stay_first_until_others_are_given()
    {
        string[] hidden = ["--advertise", "127.0.0.9"]; // they listen on 127.0.0.1 alone
        await using RegionServer us = new("us-east-1", hidden), eu = new("eu-west-1", hidden);
        await Task.WhenAll(us.StartAsync(), eu.StartAsync());
        using AdminClient usAdmin = us.Operate(), euAdmin = eu.Operate();
        await usAdmin.AddRegionAsync(eu.Name, [eu.Address], Token);
        await euAdmin.AddRegionAsync(us.Name, [us.Address], Token); // at which it tells its own names again
        await RegionPair.ShareTableAsync(us.Client, eu.Client, eu.Name);
        Assert.Equal("1", await RegionPair.ReadAsync(eu.Client, "before the replica"));
        await HasEndpointsAsync(usAdmin, eu.Address, eu);

        string other = eu.Address.Replace("127.0.0.1", "localhost");
        await usAdmin.AddRegionAsync(eu.Name, [other], Token);
        await HasEndpointsAsync(usAdmin, other, eu);
        await HasEndpointsAsync(euAdmin, us.Address, us);

        await eu.KillAsync();
        await Eventually.IsSoAsync("the trouble is told of the given endpoint", async ()
            => (await usAdmin.RegionStatusAsync(Token)).Regions.Single().Problem.Contains($"{other}: no server"));
    }

    private static Task HasEndpointsAsync(AdminClient admin, string given, RegionServer region) => Eventually.IsSoAsync(
        $"{region.Name} is at {given}, then at its own name",
        async () => (await admin.RegionStatusAsync(Token)).Regions.Single().Definition.Endpoints
            .SequenceEqual([given, region.Address.Replace("127.0.0.1", "127.0.0.9")]));
}
