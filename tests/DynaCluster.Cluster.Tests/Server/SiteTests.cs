using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Server;

/// <summary>Restarts with another region, account or zone.</summary>
[Trait("Suite", "disasters")]
public sealed class SiteTests : IDisposable
{
    private const string Created = "arn:aws:dynamodb:eu-west-1:111122223333:table/orders";

    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task A_single_server_keeps_omitted_values_and_changes_given_ones_with_a_warning()
    {
        await CreateAsync();
        (string arn, string log) = await RestartAsync();
        Assert.Equal(Created, arn);
        Assert.DoesNotContain("\"Arns", log, StringComparison.Ordinal);

        (arn, log) = await RestartAsync("--region", "ap-south-1");
        Assert.Equal(Created.Replace("eu-west-1", "ap-south-1"), arn);
        Assert.Contains("\"ArnsChanged\"", log, StringComparison.Ordinal);
        Assert.Equal(arn, (await RestartAsync()).Arn);
    }

    [Fact(Explicit = true)]
    public async Task The_first_start_after_an_upgrade_uses_the_defaults_as_before_and_warns()
    {
        await CreateAsync();
        File.Delete(Path.Combine(_folder.Path, "node.site"));
        (string arn, string log) = await RestartAsync();
        Assert.Equal("arn:aws:dynamodb:us-east-1:000000000000:table/orders", arn);
        Assert.Contains("\"ArnsDiffer\"", log, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_policy_that_is_only_in_the_log_prevents_a_change_of_the_account()
    {
        await CreateAsync(client => client.PutResourcePolicyAsync(
            new()
            {
                ResourceArn = Created,
                Policy = $$"""
                    {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"dynamodb:Scan",
                    "Resource":"{{Created}}"}]}
                    """,
            },
            Token));
        InvalidOperationException rejected =
            await Assert.ThrowsAsync<InvalidOperationException>(() => RestartAsync("--account", "999999999999"));
        Assert.Contains("ended with 1", rejected.Message, StringComparison.Ordinal);
        Assert.Contains("the cluster has policies", rejected.Message, StringComparison.Ordinal);
        Assert.Equal(Created, (await RestartAsync()).Arn);
    }

    [Fact(Explicit = true)]
    public async Task A_member_keeps_its_region_and_changes_its_zone_only_where_that_is_safe()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        ulong id = await cluster.IdOfAsync(2);
        await cluster.Nodes.TerminateAsync(2);
        List<string> arguments = cluster.Nodes.ArgumentsOf(2);
        arguments.RemoveRange(arguments.IndexOf("--zone"), 2);

        (int exitCode, string output) = await ServerProcess.RunAsync([.. arguments, "--region", "eu-west-1"]);
        Assert.Equal((1, true), (exitCode, output.Contains("the cluster has other nodes")));
        (exitCode, output) = await ServerProcess.RunAsync([.. arguments, "--zone", "z1"]);
        Assert.Equal((1, true), (exitCode, output.Contains("Start the node with --zone z3")));

        foreach ((string[] options, string zone) in new (string[], string)[] { ([], "z3"), (["--zone", "z9"], "z9") })
        {
            await using ServerProcess node = await ServerProcess.StartAsync(
                cluster.Nodes.Places[2].Data, [.. arguments.Skip(2), .. options]);
            await cluster.Operator.UntilAsync($"the node is in {zone}", status => status.Complete
                && status.Nodes.Any(one => one is { Alive: true, Definition: NodeDefinition known }
                    && (known.Id, known.Zone) == (id, zone)));
        }
    }

    /// <summary>The server is killed, so the catalog's last changes are not flushed.</summary>
    private async Task CreateAsync(Func<AmazonDynamoDBClient, Task>? more = null)
    {
        await using ServerProcess server =
            await ServerProcess.StartAsync(_folder.Path, ["--region", "eu-west-1", "--account", "111122223333"]);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await Clients.CreateTableAsync(client, "orders");
        await (more?.Invoke(client) ?? Task.CompletedTask);
    }

    private async Task<(string Arn, string Log)> RestartAsync(params string[] options)
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_folder.Path, options);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        return ((await client.DescribeTableAsync("orders", Token)).Table.TableArn, server.Output);
    }
}
