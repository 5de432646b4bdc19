using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Client;

/// <summary>The SDK against a cluster of three processes.</summary>
[Collection<SharedTrio>]
public sealed class ThreeProcessClientTests(SharedTrio shared)
{
    private const int Keys = 40;
    private const int AttemptsMax = 50;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Table => TestContext.Current.TestMethod!.MethodName; // a test runs

    [Fact(Explicit = true)]
    public async Task Writes_and_reads_go_on_when_a_node_is_killed()
    {
        ServerTrio trio = await shared.WholeAsync();
        await using DynaClient client = new(new DynaClientOptions
        {
            Endpoints = [trio.Nodes.Places[0].GrpcAddress, trio.Nodes.Places[1].GrpcAddress],
        });
        await client.CreateTableAsync(Table, ("pk", "S"), token: Token);
        await PutAllAsync(client, "before");
        await trio.Nodes.KillAsync(2);
        await PutAllAsync(client, "after");
        Assert.All(await GetAllAsync(client), value => Assert.Equal("after", value));
    }

    [Fact(Explicit = true)]
    public async Task One_address_is_enough_when_the_others_cannot_be_reached()
    {
        ServerTrio trio = await shared.WholeAsync();
        await using DynaClient client = new(new DynaClientOptions
        {
            Endpoints = [trio.Nodes.Places[1].GrpcAddress],
            FollowsPartitions = false,
        });
        await client.CreateTableAsync(Table, ("pk", "S"), token: Token);
        await PutAllAsync(client, "here");
        await using DynaClient other = new(trio.Nodes.Places[0].GrpcAddress);
        Assert.All(await GetAllAsync(other), value => Assert.Equal("here", value));
    }

    private static async Task PutAllAsync(DynaClient client, string value)
    {
        for (int i = 0; i < Keys; i++)
        {
            await PutAsync(client, new AttributeMap { ["pk"] = $"k{i}", ["v"] = value });
        }
    }

    /// <summary>Nobody else writes it: twice is as good as once. Each attempt may meet a connection to the killed node
    /// that has not ended yet.</summary>
    private static async Task PutAsync(DynaClient client, AttributeMap item)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await client.PutAsync(Table, item, Token);
                return;
            }
            catch (OutcomeUnknownException) when (attempt < AttemptsMax)
            {
                await Task.Delay(s_pause, TimeProvider.System, Token);
            }
        }
    }

    private static async Task<List<string>> GetAllAsync(DynaClient client)
    {
        List<string> values = [];
        for (int i = 0; i < Keys; i++)
        {
            AttributeMap? item = await client.GetAsync(Table, new AttributeMap { ["pk"] = $"k{i}" }, Token);
            values.Add(item is null ? "nothing" : item["v"].S);
        }

        return values;
    }
}
