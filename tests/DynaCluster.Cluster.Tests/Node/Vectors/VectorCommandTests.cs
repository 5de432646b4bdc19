using System.Text.RegularExpressions;
using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Vectors;

[Trait("Suite", "vectors")]
public sealed class VectorCommandTests(MovingServer server) : IClassFixture<MovingServer>
{
    [Fact(Explicit = true)]
    public async Task A_seeded_index_is_searched_by_dyna_and_copied_with_its_table()
    {
        server.Write("seed/shop.jsonl", """{"pk":"a","size":1,"emb":[0,3]}""", """{"pk":"b","size":2,"emb":[4,0]}""");
        server.Write("seed/stack.yaml", """
            Resources:
              Shop:
                Type: AWS::DynamoDB::Table
                Properties:
                  TableName: shop
                  BillingMode: PAY_PER_REQUEST
                  AttributeDefinitions: [{AttributeName: pk, AttributeType: S}, {AttributeName: size, AttributeType: N}]
                  KeySchema: [{AttributeName: pk, KeyType: HASH}]
                  VectorIndexes:
                    - IndexName: near
                      VectorAttribute: {AttributeName: emb}
                      Dimensions: 2
                      DistanceFunction: EUCLIDEAN
                      Projection: {ProjectionType: KEYS_ONLY}
                      SearchSchema: [{AttributeName: size, SearchSchemaElementType: INLINE_FILTER}]
            """);
        await using ServerProcess source =
            await ServerProcess.StartAsync(server.At("source"), ["--disk-reserve", "0", "--seed", server.At("seed")]);
        (int code, _, string errors) = await server.RunAsync($"copy --from {source.Endpoint} shop");
        Assert.True(code == 0, errors);

        Assert.Matches(@"(?s)3 .*\ba\b.*4 .*\bb\b", await server.DynaAsync("search shop near [0,0]"));
        Assert.Equal(
            """{"score":4,"item":{"pk":"b","size":2}}""",
            (await server.DynaAsync("search shop near [0,0] --equal size=2 --json")).Trim());
        Assert.Contains("ACTIVE, 2 of 2 items", await server.DynaAsync("table describe shop"));
        Assert.Contains("does not match vector index dimension 2", await server.DynaAsync("search shop near [0]", 1));
        Assert.Contains("must be a JSON array", await server.DynaAsync("search shop near {}", 1));
        Assert.Contains(
            "TABLE/index/INDEX",
            await server.DynaAsync("policies check --user ann --action SearchVectors --resource shop", 1));
    }

    [Fact(Explicit = true)]
    public async Task The_usage_report_prices_searches_and_writes()
    {
        await using DynaClient client = new(server.Grpc);
        await VectorTable.CreateAsync(client);
        await VectorTable.CheckAsync(client, height: 0);
        await Eventually.IsSoAsync("the bytes are reported", async ()
            => await server.DynaAsync($"usage --table {VectorTable.Name} --json") is var report
                && Regex.IsMatch(
                    report, $"(?s)\"vectorSearchBytes\": ?[1-9].*\"vectorWriteBytes\": ?{VectorTable.Count * 1024}\\b")
                ? null
                : report);

        string costs = await server.DynaAsync($"usage --prices {ServerBinary.Root}/samples/prices.json");
        Assert.Matches(@"(?s)Cost in.*\npoints +\S+ +\S+ +- .*must stay on demand", costs);
    }
}
