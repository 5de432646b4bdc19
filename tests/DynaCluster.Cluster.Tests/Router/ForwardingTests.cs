using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Router;

public sealed class ForwardingTests
{
    private const string Table = RegionPair.Table;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_node_that_is_only_a_router_forwards_to_a_node_that_is_no_router()
    {
        await using RegionServer eu = new("eu-west-1"), us = new("us-east-1", "--roles", "storage,router");
        await Task.WhenAll(eu.StartAsync(), us.StartAsync());
        using AdminClient euAdmin = eu.Operate(), usAdmin = us.Operate();
        using TemporaryFolder folder = new();
        await using ServerProcess replicator = ServerProcess.Launch(
            [
                "--data", folder.Path, "--roles", "replicator", "--join", await SeedAsync(usAdmin),
                "--node-port", "0", "--grpc-port", "0", "--admin-port", "0",
            ]);
        await Eventually.IsSoAsync(
            "the replicator listens", () => Task.FromResult(replicator.Output.Contains("ListeningToNodes")));
        string address = (await usAdmin.StatusAsync(Token)).Nodes[1].Definition.GrpcAddress;
        await euAdmin.AddRegionAsync(us.Name, [address], Token);
        await using RegionServer router =
            new(eu.Name, "--roles", "router", "--join", await SeedAsync(euAdmin), "--route-by-region");
        await router.StartAsync();

        using AmazonDynamoDBClient client = Clients.Create(router.Endpoint, region: us.Name);
        await Clients.CreateTableAsync(client, Table);

        Assert.Equal([Table], (await us.Client.ListTablesAsync(Token)).TableNames);
        Assert.Empty((await eu.Client.ListTablesAsync(Token)).TableNames);
        Assert.Matches(
            "dynacluster_forwarded_requests_total.*outcome=\"relayed\"", await router.ReadMetricsAsync(Token));
    }

    [Fact(Explicit = true)]
    public async Task The_policies_and_the_audit_log_of_the_target_see_the_caller()
    {
        const string Office = "192.0.2.7", Elsewhere = "192.0.2.8";
        using SecureSite us = new(), eu = new("eu-west-1");
        await using ServerProcess entry = await us.StartAsync("--route-by-region", "--proxies", "127.0.0.1/32");
        await using ServerProcess target = await eu.StartAsync();
        using AdminClient usAdmin = us.Operate(entry), euAdmin = eu.Operate(target);
        await usAdmin.AcceptInvitationAsync(eu.Region, await euAdmin.InviteRegionAsync(Token), [], Token);
        AccessRecord network = new() { Kind = AccessKind.Network, Name = "office", Ranges = { Office + "/32" } };
        await euAdmin.ChangeAccessAsync(new() { Action = AccessAction.Create, Record = network }, Token);
        string source = Office;
        using AmazonDynamoDBClient client = new(
            eu.Key.KeyId, eu.Key.Secret,
            new AmazonDynamoDBConfig
            {
                ServiceURL = "http://" + new Uri(entry.Endpoint).Authority, // it plays a proxy that terminates TLS
                AuthenticationRegion = eu.Region,
            });
        client.BeforeRequestEvent += (_, request)
            => ((Amazon.Runtime.WebServiceRequestEventArgs)request).Headers["X-Forwarded-For"] = source;
        await Clients.CreateTableAsync(client, Table);
        string arn = (await client.DescribeTableAsync(Table, Token)).Table.TableArn;
        string policy = $$"""
            {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "dynamodb:PutItem", "Resource": "{{arn}}",
              "Condition": {"StringEquals": {"aws:SourceVpce": "office"}, "Bool": {"aws:SecureTransport": "true"} } } }
            """;
        await client.PutResourcePolicyAsync(new() { ResourceArn = arn, Policy = policy }, Token);
        string large = new('x', 300_000);

        AmazonDynamoDBException denied = await Assert.ThrowsAsync<AmazonDynamoDBException>(
            () => client.PutItemAsync(Table, RegionPair.Item("a", large), Token));
        source = Elsewhere;
        await client.PutItemAsync(Table, RegionPair.Item("a", large), Token);

        Assert.Equal(large, await RegionPair.ReadAsync(client, "a"));
        await Eventually.IsSoAsync("the denial is audited", () => Task.FromResult(
            Directory.GetFiles(eu.At("data/audit")).SelectMany(File.ReadLines).Any(line
                => line.Contains(denied.RequestId) && line.Contains(Office) && line.Contains("AccessDenied"))));
    }

    private static async Task<string> SeedAsync(AdminClient admin)
        => (await admin.StatusAsync(Token)).Nodes[0].Definition.NodeAddress;
}
