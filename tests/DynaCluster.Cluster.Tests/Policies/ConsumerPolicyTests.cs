using System.Collections.Concurrent;
using DynaCluster.Client;
using DynaCluster.Client.Streams;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol.Api;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

[Collection<PolicyServer>]
public sealed class ConsumerPolicyTests(PolicyServer server)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stream_consumer_that_may_not_delete_an_expired_lease_reports_it_once_and_continues()
    {
        (string table, string leases) = (await server.CreateTableAsync(keys: "a"), server.NewName("leases"));
        PolicyCaller user = await server.CreateUserAsync(Allow("*", "*"), Deny("DeleteItem", leases));
        await using DynaClient client = new(new DynaClientOptions
        {
            Endpoints = [new Uri(server.Process.Grpc).Authority],
            Security = new() { Credentials = user.Key },
        });
        await client.CreateTableAsync(leases, ("stream", "S"), ("shard", "S"), Token);
        AttributeMap key = new() { ["stream"] = await server.StreamOfAsync(table), ["shard"] = "expired" };
        await client.PutAsync(leases, new(key) { ["owner"] = "-", ["counter"] = 0, ["position"] = "1" }, Token);

        ConcurrentQueue<string> reports = [];
        (int polls, int records) = (0, 0);
        StreamConsumerOptions options = new()
        {
            Table = table,
            Application = leases,
            LookPause = TimeSpan.FromMilliseconds(50),
            Polled = _ => Interlocked.Increment(ref polls),
            Lost = reports.Enqueue,
            Failed = failure => reports.Enqueue(failure.Message),
        };
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task running = new StreamConsumer(
            client, options, (batch, _) => Task.FromResult(Interlocked.Add(ref records, batch.Records.Count)))
            .RunAsync(end.Token);
        await Eventually.IsSoAsync(
            "the consumer reads and keeps polling", () => Task.FromResult(records > 0 && polls >= 3));
        await end.CancelAsync();
        await running;

        Assert.Equal(["expired"], reports);
        Assert.NotNull(await client.GetAsync(leases, key, Token));
    }
}
