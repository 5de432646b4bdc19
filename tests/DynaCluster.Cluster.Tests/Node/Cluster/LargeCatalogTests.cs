using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

public sealed class LargeCatalogTests
{
    private const int Tables = 36;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_router_gets_a_catalog_of_more_than_32_MiB()
    {
        using TemporaryFolder first = new(), second = new();
        await using ServerProcess storage = await ServerProcess.StartAsync(
            first.Path, ["--groups", "1", "--disk-reserve", "0"]);
        using AmazonDynamoDBClient client = Clients.Create(storage.Endpoint);
        Task CreateAsync(string table, int tags) => client.CreateTableAsync(
            new CreateTableRequest(table, [new("pk", KeyType.HASH)])
            {
                AttributeDefinitions = [new("pk", "S")],
                BillingMode = BillingMode.PAY_PER_REQUEST,
                Tags = [.. Enumerable.Range(0, tags).Select(n => new Tag { Key = $"{n}", Value = new('x', 256) })],
            },
            Token);
        for (int table = 0; table < Tables; table++)
        {
            await CreateAsync($"table-{table}", tags: 3_700);
        }

        Exception? tooLarge = await Record.ExceptionAsync(() => CreateAsync("too-large", tags: 4_000));
        Assert.StartsWith("Number of Tags exceed", tooLarge?.Message);

        using AdminClient admin = new(new Uri(storage.Grpc).Authority);
        string seed = (await admin.StatusAsync(Token)).Nodes[0].Definition.NodeAddress;
        await using ServerProcess router =
            await ServerProcess.StartAsync(second.Path, ["--roles", "router", "--join", seed]);
        using AmazonDynamoDBClient routed = Clients.Create(router.Endpoint);
        Assert.Equal(Tables, (await routed.ListTablesAsync(Token)).TableNames.Count);
    }
}
