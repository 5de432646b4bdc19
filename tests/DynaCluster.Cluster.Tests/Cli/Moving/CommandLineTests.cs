using System.Net;
using DynaCluster.Processes;
using DynaCluster.Protocol.Channels;

namespace DynaCluster.Cluster.Tests.Cli.Moving;

/// <summary>How dyna finds its server, dyna table, and the warnings of dyna import.</summary>
public sealed class CommandLineTests(MovingServer server) : IClassFixture<MovingServer>
{
    [Fact(Explicit = true)]
    public async Task Tables_are_managed_through_the_http_address()
    {
        string variable = "AWS_ENDPOINT_URL_DYNAMODB=" + server.Endpoint;
        (int code, string output, string errors) = await RunAsync(
            ["table", "create", "songs", "--key", "artist,year:N"], variable, "AWS_ENDPOINT_URL=http://127.0.0.1:1");
        Assert.Equal((0, "Created songs with the key artist:S,year:N.\n"), (code, output));
        Assert.Contains($"{server.Endpoint} (gRPC {server.Grpc}), from AWS_ENDPOINT_URL_DYNAMODB", errors);
        Assert.Contains("songs\n", (await RunAsync(["table", "list", "--endpoint", server.Endpoint])).Output);
        Assert.Contains("Key       artist:S,year:N", (await server.RunAsync("table describe songs")).Output);
        Assert.Equal(2, (await server.RunAsync("table delete songs")).Code);
        (code, _, errors) = await server.RunAsync("table delete songs --yes");
        Assert.Equal((0, $"Writing to DynaCluster at {server.Grpc}."), (code, errors.Trim()));
        Assert.Contains("dyna table list", (await server.RunAsync("table describe songs")).Errors);
    }

    [Fact(Explicit = true)]
    public async Task A_grpc_port_of_another_cluster_is_not_used_and_a_delete_does_not_fall_back()
    {
        string url = $"http://127.0.0.1:{FreePorts.Take()}/";
        using HttpListener mapped = new() { Prefixes = { url } };
        mapped.Start();
        Task<(int Code, string Output, string Errors)> running =
            RunAsync(["query", "DELETE FROM t WHERE id = 1"], "AWS_ENDPOINT_URL=" + url);
        using (HttpListenerResponse response = (await mapped.GetContextAsync()).Response)
        {
            response.Headers[GrpcLocation.HeaderName] = server.Grpc.Split(':')[1] + " 0123456789abcdef";
        }

        Assert.Contains("belong to different clusters", (await running).Errors);
        mapped.Stop();
        Assert.Contains(
            "does not respond. Start that server",
            (await RunAsync(["table", "delete", "t", "--yes"], "AWS_ENDPOINT_URL=" + url)).Errors);
    }

    [Fact(Explicit = true)]
    public async Task A_variable_that_names_another_service_is_reported_and_not_used()
    {
        string url = $"http://127.0.0.1:{FreePorts.Take()}/";
        using HttpListener other = new() { Prefixes = { url } };
        other.Start();
        using DynaProcess dyna = new(server.At(""), ["table", "list", "--region", "r"], "AWS_ENDPOINT_URL=" + url);
        (await other.GetContextAsync()).Response.Close();

        // --region without a lab ends the command before it connects to the default port.
        Assert.Contains("Using the default server 127.0.0.1:8001 instead", (await dyna.EndAsync()).Errors);
    }

    [Fact(Explicit = true)]
    public async Task Warnings_of_an_import_go_to_standard_error_and_a_query_stops_at_its_limit()
    {
        server.Write("songs.csv", "artist,year", "Nina,1965", "Nina,1966", "Nina,1964", "Miles,1959");
        (int code, _, string errors) =
            await server.RunAsync("import songs.csv --table few --key artist --types year:N");
        Assert.True(code == 0 && errors.Contains("4 rows, 2 items). The table may need a sort key."), errors);
        (code, _, errors) = await server.RunAsync("import songs.csv --table few");
        Assert.True(code == 0 && errors.Contains("4 rows, 2 items") && errors.Contains("--types year:N"), errors);

        server.Write("mixed.jsonl", """{"artist":"Ella","year":1950}""");
        await server.RunAsync("import mixed.jsonl --table few");
        server.Write("mixed.csv", "artist,year", "Ella,1950", "Miles,unknown");
        Assert.Contains("--types year:N", (await server.RunAsync("import mixed.csv --table few")).Errors);

        (code, string output, errors) =
            await RunAsync(["query", "SELECT * FROM few", "--json", "--limit", "1", "--endpoint", server.Endpoint]);
        Assert.Equal((0, 1), (code, output.Count('\n')));
        Assert.Contains("stops at --limit", errors);
    }

    [Fact(Explicit = true)]
    public async Task A_dynamodump_directory_brings_its_key_and_indexes()
    {
        server.Write("dump/t/schema.json", """
            {"Table":{"KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"N"},
              {"AttributeName":"v","AttributeType":"S"}],
             "GlobalSecondaryIndexes":[{"IndexName":"by-v","KeySchema":[{"AttributeName":"v","KeyType":"HASH"}],
              "Projection":{"ProjectionType":"ALL"}}]}}
            """);
        server.Write("dump/t/data/0001.json", """{"Items":[{"pk":{"N":"1"},"v":{"N":"2"}}],"Count":1}""");
        Assert.Equal(0, (await server.RunAsync("import dump --table dumped")).Code);
        Assert.Equal(["""{"pk":1,"v":2}"""], await server.ItemsAsync("dumped"));
        Assert.Contains("by-v: key v:S", (await server.RunAsync("table describe dumped")).Output);
    }

    private async Task<(int Code, string Output, string Errors)> RunAsync(string[] words, params string[] variables)
    {
        using DynaProcess process = new(server.At(""), words, variables);
        return await process.EndAsync();
    }
}
