using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>Everything that follows a table's changes stays exact while groups split under writes.</summary>
[Trait("Suite", "elasticity")]
public sealed class DerivedDataTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardE35_A_GSI_and_stream_readers_that_read_parents_first_are_exact()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await using DynaClient client = new(cluster.First.GrpcAddress);
        string stream = (await client.DescribeTableAsync(RoundTable.Name, Token)).LatestStreamArn;
        LineageReader live = new(client, stream), late = new(client, stream);
        Task writing = table.WriteDuringAsync(cluster.Operator.SplitIntoAsync(4));

        foreach (LineageReader reader in (LineageReader[])[live, late])
        {
            await Eventually.IsSoAsync("every change has been read", async () =>
            {
                await reader.PollAsync();
                return writing.IsFaulted
                    || (writing.IsCompleted && reader.Changes.Count >= (table.Round + 1) * RoundTable.Keys);
            });
            await writing;
            await reader.PollAsync(); // finds any surplus change
            Assert.All(Enumerable.Range(0, RoundTable.Keys), key => Assert.Equal(
                Enumerable.Range(0, table.Round + 1).Select(round => RoundTable.AmountOf(key, round)),
                reader.Changes.Where(change => change.Key == $"{key}").Select(static change => change.Amount)));
        }

        await table.CheckAsync();
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    public async Task Another_region_is_exact_after_splits_on_both_sides_and_during_its_outage()
    {
        const string Region = "eu-west-1";
        await using ElasticCluster here = await ElasticCluster.StartAsync(1);
        await using ElasticCluster there = await ElasticCluster.StartAsync(1, "--region", Region);
        using BackupClient remote = new(there.First.Door.ToString(), there.First.GrpcAddress);
        RoundTable table = await RoundTable.CreateAsync(here.Sdk);
        await here.Admin.AddRegionAsync(Region, [there.First.GrpcAddress], Token);
        await here.Sdk.UpdateTableAsync(
            new() { TableName = RoundTable.Name, ReplicaUpdates = [new() { Create = new() { RegionName = Region } }] },
            Token);
        await Clients.WaitForActiveAsync(remote.Sdk, RoundTable.Name);
        async Task CheckReplicaAsync()
        {
            await Eventually.IsSoAsync("the last round has arrived", async () =>
                (await remote.ReadAsync(RoundTable.Name)).SequenceEqual(table.Expected));
            await new RoundTable(there.Sdk) { Round = table.Round }.CheckAsync();
        }

        await table.WriteDuringAsync(Task.WhenAll(here.Operator.SplitIntoAsync(2), there.Operator.SplitIntoAsync(3)));
        await CheckReplicaAsync();

        // No write follows these splits, so the children must ship the backlog that they have inherited.
        await there.Nodes.KillAsync(0);
        await table.WriteRoundAsync();
        await here.Operator.SplitIntoAsync(4);
        await there.StartNodeAsync(0);
        await CheckReplicaAsync();
        Assert.Empty((await here.Admin.VerifyTableAsync(RoundTable.Name, Region, 10, Token)).Keys);
    }

    [Fact(Explicit = true)]
    public async Task HazardD13_The_cache_of_another_node_follows_the_writes_to_both_halves()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1, static place =>
            place.Index == 0 ? place : place with { Options = ["--roles", "router", "--cache", "8MiB"] });
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await cluster.StartNodeAsync(1);
        using AmazonDynamoDBClient cached = Clients.Create(cluster.Nodes.Places[1].Door.ToString());

        await UntilHitsAsync(cached, table.Round);
        await cluster.Operator.SplitAsync(1); // without writes, so that every entry is still cached at the split
        await table.WriteRoundAsync();
        await UntilHitsAsync(cached, table.Round);
        await table.WriteDuringAsync(cluster.Operator.SplitIntoAsync(4));
        await UntilHitsAsync(cached, table.Round);
        await table.WriteRoundAsync();
        await UntilHitsAsync(cached, table.Round);
    }

    [Fact(Explicit = true)]
    public async Task HazardR10_An_earlier_backup_and_restores_to_before_and_after_each_split_are_exact()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1, "--journal-interval", "1s");
        using BackupClient client = new(cluster.First.Door.ToString(), cluster.First.GrpcAddress);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await client.EnableRecoveryAsync(RoundTable.Name);
        await client.WaitUntilArchivedAsync(RoundTable.Name);
        await table.WriteRoundAsync();
        string backup = await client.BackUpAsync(RoundTable.Name);

        List<(DateTime Time, SortedDictionary<string, int> Items)> points = [];
        for (int groups = 1; groups <= 4; groups++)
        {
            if (groups > 1)
            {
                await table.WriteDuringAsync(cluster.Operator.SplitIntoAsync(groups));
            }

            // The SDK sends whole seconds, so the table must stay unchanged until the next one.
            DateTime time = DateTime.UnixEpoch.AddSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1);
            points.Add((time, table.Expected));
            await Eventually.IsSoAsync("it has begun", () => Task.FromResult(TimeProvider.System.GetUtcNow() > time));
        }

        await table.WriteRoundAsync();
        await client.WaitUntilArchivedAsync(RoundTable.Name);
        await client.BeginRestoreAsync(backup, "from-backup");
        Assert.Equal(points[0].Items, await client.ReadRestoredAsync());
        foreach ((DateTime time, SortedDictionary<string, int> items) in points)
        {
            await client.BeginRestoreAsync(RoundTable.Name, time, $"at-{time.Ticks}");
            Assert.Equal(items, await client.ReadRestoredAsync());
        }
    }

    /// <summary>A hit consumes no capacity.</summary>
    private static async Task UntilHitsAsync(AmazonDynamoDBClient cached, int round)
    {
        foreach (int key in Enumerable.Range(0, RoundTable.Keys))
        {
            GetItemRequest get = new(RoundTable.Name, RoundTable.KeyOf(key)) { ReturnConsumedCapacity = "TOTAL" };
            await Eventually.IsSoAsync($"a hit shows round {round} of item {key}", async () =>
                await cached.GetItemAsync(get, Token) is { ConsumedCapacity.CapacityUnits: 0 } hit
                && RoundTable.AmountOf(hit.Item) == RoundTable.AmountOf(key, round));
        }
    }
}
