using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

public sealed class PolicyLoadTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardS11_No_permitted_request_fails_while_policies_change_and_nodes_restart()
    {
        using SecureSite site = new();
        string[] options = [.. site.Options, "--auth", "on"];
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, groups: 2, refine: place => place with { Options = options }, tls: site.AsNode);
        Uri[] doors = [.. trio.Nodes.Places.Select(static place => place.Door)];
        using AmazonDynamoDBClient owner = site.CreateClient(doors);
        await Clients.CreateTableAsync(owner, "load");
        async Task<AccessChangeResponse> ChangeAsync(int node, AccessAction action, string further)
        {
            string own = Allow("GetItem PutItem", "load", "`ForAllValues:StringLike`:{`dynamodb:LeadingKeys`:`c*`}");
            AccessRecord user = new() { Kind = AccessKind.User, Name = "service" };
            user.InlinePolicies["own"] = Policy(own, Allow(further, "*"));
            using AdminClient at = new(trio.Nodes.Places[node].GrpcAddress, site.Security);
            return await at.ChangeAccessAsync(new AccessChange { Action = action, Record = user }, Token);
        }

        await ChangeAsync(0, AccessAction.Create, "Scan");
        using AdminClient admin = new(trio.Nodes.Places[0].GrpcAddress, site.Security);
        AccessChangeResponse made = await admin.CreateKeyAsync("service", null, Token);
        AccessCredentials key = new(made.Key.KeyId, made.Secret);
        using AmazonDynamoDBClient client = site.CreateClient(key, doors);
        SteadyLoad load = new(client, "load", callers: 3);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task running = load.RunAsync(stop.Token);
        try
        {
            for (int node = 0; node < ServerTrio.Count; node++)
            {
                using AmazonDynamoDBClient direct = site.CreateClient(key, [doors[node]]);
                int other = (node + 1) % ServerTrio.Count;
                Assert.Empty((await ChangeAsync(other, AccessAction.Update, "DescribeLimits")).UnawareNodes);
                await direct.DescribeLimitsAsync(new(), Token);

                // The node misses the change, is named, and enforces it from its first response.
                Assert.True(await trio.Nodes.TerminateAsync(node));
                Assert.Single((await ChangeAsync(other, AccessAction.Update, "Scan")).UnawareNodes);
                trio.Nodes.Start(node);
                Exception? error = null;
                await Eventually.IsSoAsync("it responds", async ()
                    => (error = await Record.ExceptionAsync(() => direct.DescribeLimitsAsync(new(), Token)))
                        is null or AmazonServiceException { StatusCode: System.Net.HttpStatusCode.BadRequest });
                Assert.Contains("not authorized", error?.Message);
                await trio.WaitUntilWholeAsync(Token);
            }

            AccessRecord sessions = new() { Kind = AccessKind.User, Name = "service" };
            await admin.ChangeAccessAsync(new() { Action = AccessAction.RevokeSessions, Record = sessions }, Token);
            Assert.Empty((await admin.RotateKeyringAsync(Token)).UnawareNodes);
            int before = load.Requests;
            await Eventually.IsSoAsync("the load continues", () => Task.FromResult(load.Requests > before + 100));
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        Assert.Empty(load.Failures);
    }
}
