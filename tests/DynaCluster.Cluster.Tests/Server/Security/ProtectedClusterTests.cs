using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Server.Security;

public sealed class ProtectedClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardS11_Keys_end_at_all_nodes_and_no_valid_request_fails_while_authorities_change()
    {
        using SecureSite site = new();
        string[] options = [.. site.Options, "--auth", "on"];
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, groups: 2, refine: place => place with { Options = options }, tls: site.AsNode);
        using AmazonDynamoDBClient client = site.CreateClient(trio.Nodes.Places.Select(static place => place.Door));
        using AdminClient admin = new(trio.Nodes.Places[0].GrpcAddress, site.Security);
        Assert.Null(await FirstAnswerAsync(site, admin.Endpoint, site.Key));
        await Clients.CreateTableAsync(client, "load");
        SteadyLoad load = new(client, "load", callers: 3);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task running = load.RunAsync(stop.Token);
        try
        {
            AccessChangeResponse made = await admin.CreateKeyAsync("leaver", null, Token);
            AccessCredentials key = new(made.Key.KeyId, made.Secret);
            string third = trio.Nodes.Places[2].GrpcAddress;
            Assert.Null(await FirstAnswerAsync(site, third, key));
            await ChangeAsync(trio, site, site.Folder.AddAuthority);

            // The third node misses the end of the key, and loses its keyring.
            Assert.True(await trio.Nodes.TerminateAsync(2));
            Assert.Single((await admin.DisableKeyAsync(key.KeyId, Token)).UnawareNodes);
            File.Delete(Path.Combine(trio.Nodes.Places[2].Data, "keyring"));
            trio.Nodes.Start(2);
            Assert.Contains("security token", await FirstAnswerAsync(site, third, key));
            Assert.Null(await FirstAnswerAsync(site, third, site.Key));

            await ChangeAsync(trio, site, () => site.Folder.Issue(site.Region, site.Folder.Hosts, days: 9));
            await ChangeAsync(trio, site, () => site.Folder.DropAuthorities());
            await trio.WaitUntilWholeAsync(Token);

            // A node without a replica of the catalog hears of keys, too.
            await using ServerProcess router = await site.StartAsync(
                "--roles", "router", "--join", trio.Nodes.Places[0].NodeAddress);
            Assert.Empty((await admin.EnableKeyAsync(key.KeyId, Token)).UnawareNodes);
            Assert.Null(await FirstAnswerAsync(site, new Uri(router.Grpc).Authority, key));
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        TestContext.Current.TestOutputHelper?.WriteLine(load.Summary());
        Assert.Empty(load.Failures);
    }

    /// <summary>Completes when all nodes have taken the changed files.</summary>
    private static Task ChangeAsync(ServerTrio trio, SecureSite site, Action change)
    {
        int[] Loads() => [.. trio.Nodes.Places.Select(
            static place => File.ReadLines(place.Log).Count(static line => line.Contains("CertificateLoaded")))];
        int[] before = Loads();
        change();
        site.Node.Replace(site.ReadPair());
        return Eventually.IsSoAsync(
            "all have loaded them", () => Task.FromResult(Loads().Zip(before).All(static n => n.First > n.Second)));
    }

    /// <returns>Why the node refuses the key as soon as its door is open; null: it does not.</returns>
    private static async Task<string?> FirstAnswerAsync(SecureSite site, string address, AccessCredentials key)
    {
        Exception? refusal = null;
        using AdminClient admin = new(address, site.Security with { Credentials = key });
        await Eventually.IsSoAsync("its door is open", async ()
            => (refusal = await Record.ExceptionAsync(() => admin.StatusAsync(Token)))?.InnerException
                is null or Grpc.Core.RpcException { StatusCode: Grpc.Core.StatusCode.Unauthenticated });
        return refusal?.Message;
    }
}
