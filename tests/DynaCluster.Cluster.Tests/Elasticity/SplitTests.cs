using System.Text.Json.Nodes;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Encryption;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>Splits that an operator requests, and what they leave on the disk.</summary>
public sealed class SplitTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardE38_E22_A_split_directory_needs_reader_8_and_is_exact_after_kill_9()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1);
        int MinimumReader() => (int)JsonNode.Parse(
            File.ReadAllText(Path.Combine(cluster.First.Data, "dynacluster.folder")))!["minimumReader"]!;
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);

        uint child = await cluster.Operator.SplitAsync(1);
        await table.CheckAsync();
        await table.WriteDuringAsync(cluster.Operator.SplitAsync(child));
        await cluster.Nodes.KillAsync(0);
        Assert.Equal(8, MinimumReader());

        await cluster.StartNodeAsync(0);
        await table.CheckAsync();
        Assert.Equal(4, (await cluster.UntilSteadyAsync()).Groups.Count);
        await cluster.VerifyAsync();
    }

    [Theory(Explicit = true)]
    [Trait("Suite", "elasticity")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HazardE11_E12_A_child_directory_that_cannot_be_created_stalls_only_that_replica(bool leads)
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        int leader = await FindLeaderAsync(cluster);
        int stalled = leads ? leader : (leader + 1) % 3;
        string[] obstacles = BlockChildren(cluster, stalled);
        await table.WriteDuringAsync(cluster.Operator.SplitAsync(1));
        await Eventually.IsSoAsync(
            "the stall is logged", () => Task.FromResult(cluster.HasLogged(stalled, "SplitStalled")));
        await table.CheckAsync();
        Assert.True(cluster.Nodes.IsRunning(stalled));
        Assert.False(cluster.HasLogged(stalled, "GroupSplit"));

        Array.ForEach(obstacles, File.Delete);
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "elasticity")]
    public async Task HazardE14_A_founder_that_missed_the_split_fetches_a_child_that_has_no_leader()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        await cluster.Nodes.KillAsync(0); // otherwise it keeps its whole log for the nodes that have just joined
        await cluster.StartNodeAsync(0);
        (int missing, int stopped) = await FindLeaderAsync(cluster) == 2 ? (1, 2) : (2, 1);
        string[] obstacles = BlockChildren(cluster, missing);
        ClusterTask split = new() { Kind = ClusterTaskKind.Split, Group = 1, Hash = ulong.MaxValue }; // no item moves
        await cluster.Operator.CompleteAsync(await cluster.Admin.BeginTaskAsync(new() { Task = split }, Token));
        await cluster.Nodes.KillAsync(missing);
        await RoundTable.CreateBulkAsync(cluster.Sdk, "bulk", mebibytes: 128); // more than the log keeps for a voter

        await cluster.Nodes.KillAsync(stopped);
        cluster.Nodes.Start(missing);
        await cluster.Operator.UntilAsync("it gets a snapshot", _ => cluster.HasLogged(missing, "StateReplaced"));
        Array.ForEach(obstacles, File.Delete);
        await cluster.Operator.UntilAsync("the child has a leader", static status =>
            status.Groups is [_, _, { LeaderNode: > 0 }]);
        Assert.False(cluster.HasLogged(missing, "GroupSplit"));

        await cluster.StartNodeAsync(stopped);
        await cluster.UntilCaughtUpAsync();
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "elasticity")]
    public async Task A_transaction_that_is_retried_after_a_split_is_not_applied_twice()
    {
        const int Transactions = 8, Items = 4;
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1);
        using BackupClient client = new(cluster.First.Door.ToString(), cluster.First.GrpcAddress);
        await client.CreateAsync("counters", Transactions * Items, amount: 0);
        for (int round = 1; round <= 3; round++)
        {
            await cluster.Operator.SplitIntoAsync(1 << (round - 1));
            if (round == 3)
            {
                await cluster.Nodes.KillAsync(0); // so that the router remembers no token
                await cluster.StartNodeAsync(0);
            }

            // Each round repeats the transactions of all earlier rounds, and adds its own.
            for (int number = 0; number < round * Transactions; number++)
            {
                await cluster.Sdk.TransactWriteItemsAsync(
                    new()
                    {
                        ClientRequestToken = $"token-{number}",
                        TransactItems = [.. Enumerable.Range(number % Transactions * Items, Items).Select(Increment)],
                    },
                    Token);
            }

            Assert.Equal(Enumerable.Repeat(round, Transactions * Items), (await client.ReadAsync("counters")).Values);
        }
    }

    [Theory(Explicit = true)]
    [Trait("Suite", "elasticity")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HazardR48_Split_stores_hold_no_plaintext_even_if_keys_rotate_meanwhile(bool rotates)
    {
        using EncryptedSite site = new();
        KnownValues known = new();
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1, site.Keys("a"));
        await known.WriteAsync(cluster.Sdk);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await EncryptedSite.UntilAsync(cluster.Admin, static status => status.Complete);
        uint generation = 1;
        if (rotates)
        {
            await RoundTable.CreateBulkAsync(cluster.Sdk, "bulk", mebibytes: 16); // so that the rebuild takes time
            generation = await cluster.Admin.RotateDataKeysAsync(Token);
        }

        await table.WriteDuringAsync(cluster.Operator.SplitIntoAsync(3));
        await EncryptedSite.UntilAsync(cluster.Admin, status => status.Complete && status.Generation == generation);
        await Task.WhenAll(Enumerable.Range(0, 10)
            .Select(item => cluster.Sdk.PutItemAsync(KnownValues.Table, known.NewItem($"later {item}"), Token)));
        await cluster.Nodes.KillAsync(0);
        Assert.Empty(known.FindIn(cluster.First.Data));

        await cluster.StartNodeAsync(0);
        Assert.Equal(20, await KnownValues.CountAsync(cluster.Sdk));
        await table.CheckAsync();
        await cluster.VerifyAsync();
        Assert.True(await cluster.Nodes.TerminateAsync(0)); // a clean stop flushes the stores
        Assert.Empty(known.FindIn(cluster.First.Data));
    }

    /// <returns>The node that leads the data group once the leaders have stopped moving.</returns>
    private static async Task<int> FindLeaderAsync(ElasticCluster cluster) => Array.IndexOf(
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.IdOfAsync)),
        (await cluster.Operator.UntilAsync("the leaders are spread", static status =>
            status.Groups is [{ LeaderNode: > 0 } catalog, { LeaderNode: > 0 } data]
            && catalog.LeaderNode != data.LeaderNode)).Groups[1].LeaderNode);

    /// <summary>Creates files with the names of the children's directories. Each postponed split uses up a group id.
    /// </summary>
    private static string[] BlockChildren(ElasticCluster cluster, int node)
    {
        string[] files = [.. Enumerable.Range(2, 8)
            .Select(child => Path.Combine(cluster.Nodes.Places[node].Data, "groups", $"{child}.1.incoming"))];
        Array.ForEach(files, static file => File.WriteAllText(file, ""));
        return files;
    }

    private static TransactWriteItem Increment(int key) => new()
    {
        Update = new()
        {
            TableName = "counters",
            Key = RoundTable.KeyOf(key),
            UpdateExpression = "ADD amount :one",
            ExpressionAttributeValues = new() { [":one"] = BackupClient.Number(1) },
        },
    };
}
