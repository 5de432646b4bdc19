using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

/// <summary>Three nodes in network namespaces, between which packets are dropped.</summary>
[Collection<ExclusiveCollection>]
public sealed class NetworkPartitionTests
{
    private const string Table = "partitioned";
    private const string Key = "k1";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_impatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_cutDuration = TimeSpan.FromSeconds(5);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Hazard01_A_leader_that_is_cut_off_serves_no_strong_read_and_acknowledges_no_write()
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        (NetworkLab? network, string lack) = await NetworkLab.TryBuildAsync(ServerTrio.Count, folder);
        Assert.SkipUnless(network is not null, lack);
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, refine: place => place with
        {
            Host = network.AddressOf(place.Index),
            Prefix = network.PrefixOf(place.Index),
        });
        using AmazonDynamoDBClient all = trio.CreateClient();
        await Clients.CreateTableAsync(all, Table);
        uint group = trio.Watch.GroupOf(Key);
        await all.PutItemAsync(Table, Item("before"), Token);
        int cut = await trio.Watch.LeaderAsync(group, Token) ?? throw new InvalidOperationException("nobody leads");
        await CutAsync(network, cut);
        long begun = TimeProvider.System.GetTimestamp();
        List<string> served = [];
        List<string> servedInLease = []; // while nobody else can lead: such a read is right
        Task<bool> elsewhere = WriteElsewhereAsync(trio, cut);
        using AmazonDynamoDBClient client = Clients.Create(trio.Endpoint(cut), s_impatience);
        while (TimeProvider.System.GetElapsedTime(begun) < s_cutDuration)
        {
            List<string> read = elsewhere.IsCompleted ? served : servedInLease;
            await Task.WhenAll(
                TryAsync(served, async () => await client.PutItemAsync(Table, Item("cut off"), Token)),
                TryAsync(read, async () => await client.GetItemAsync(
                    Table, RegionPair.Key(Key), consistentRead: true, Token)));
        }

        Assert.True(await elsewhere, "nobody else took a write");
        await network.HealAsync();
        await trio.WaitUntilWholeAsync(Token);
        Assert.Empty(served);
    }

    private static async Task CutAsync(NetworkLab network, int node)
    {
        foreach (int other in Enumerable.Range(0, ServerTrio.Count).Where(other => other != node))
        {
            await network.BlockAsync(node, other);
            await network.BlockAsync(other, node);
        }
    }

    /// <summary>Until the others have elected a leader and one of them takes it.</summary>
    private static async Task<bool> WriteElsewhereAsync(ServerTrio trio, int cut)
    {
        using AmazonDynamoDBClient other = Clients.Create(
            trio.Endpoint((cut + 1) % ServerTrio.Count), TimeSpan.FromSeconds(2));
        List<string> taken = [];
        for (int attempt = 0; taken.Count == 0 && attempt < 100; attempt++)
        {
            await TryAsync(taken, async () => await other.PutItemAsync(Table, Item("elsewhere"), Token));
        }

        return taken.Count > 0;
    }

    private static async Task TryAsync(List<string> served, Func<Task<Amazon.Runtime.AmazonWebServiceResponse>> ask)
    {
        try
        {
            string answer = (await ask()).GetType().Name;
            lock (served)
            {
                served.Add(answer);
            }
        }
        catch (Exception e) when (Clients.IsFailure(e))
        {
            await Task.Delay(s_pause, TimeProvider.System, Token);
        }
    }

    private static Dictionary<string, AttributeValue> Item(string value) => RegionPair.Item(Key, value);
}
