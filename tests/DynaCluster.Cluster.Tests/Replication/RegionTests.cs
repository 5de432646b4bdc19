using System.Collections.Concurrent;
using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Replication;

/// <summary>A table in two regions, through the AWS SDK.</summary>
public sealed class RegionTests(RegionPair pair) : IClassFixture<RegionPair>
{
    private const int Writers = 8;
    private const int WritesBefore = 200; // in the region that is killed, by all writers
    private const int WritesAfter = 5; // in the other one, by each writer


    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_replica_has_what_was_there_before()
        => Assert.Equal("1", await RegionPair.ReadAsync(pair.Second.Client, "before the replica"));

    [Fact]
    public async Task What_one_region_writes_arrives_in_the_other()
    {
        await pair.First.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("from first", "1"), Token);
        await pair.Second.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("from second", "2"), Token);
        await HasAsync(pair.Second.Client, "from first", "1");
        await HasAsync(pair.First.Client, "from second", "2");
    }

    [Fact]
    public async Task Of_two_writes_of_one_item_the_later_one_wins_in_both_regions()
    {
        await pair.First.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("conflict", "earlier"), Token);
        await pair.Second.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("conflict", "later"), Token);
        await HasAsync(pair.First.Client, "conflict", "later");
        await HasAsync(pair.Second.Client, "conflict", "later");
    }

    [Fact]
    public async Task Metrics_say_how_late_and_how_far_behind_the_other_region_is()
    {
        await pair.First.Client.PutItemAsync(RegionPair.Table, RegionPair.Item("measured", "1"), Token);
        foreach (string metric in new[]
        {
            "dynacluster_replication_latency_milliseconds_count", "dynacluster_replication_pending",
        })
        {
            await Eventually.IsSoAsync(metric, async () => (await pair.First.ReadMetricsAsync(Token)).Split('\n').Any(
                line => line.StartsWith(metric + "{", StringComparison.Ordinal)
                    && line.Contains("receiving_region=\"eu-west-1\"", StringComparison.Ordinal)
                    && line.Contains("table=\"things\"", StringComparison.Ordinal)));
        }
    }

    [Fact(Explicit = true)]
    public async Task A_region_that_was_killed_catches_up_and_then_nothing_differs()
    {
        const int items = 50;
        await WriteAsync(items, "1");
        await HasAsync(pair.Second.Client, "missed 0", "1");
        await pair.Second.KillAsync();
        await WriteAsync(items, "2");
        await pair.First.Client.DeleteItemAsync(RegionPair.Table, RegionPair.Key("missed 0"), Token);
        await pair.Second.StartAsync();
        await HasAsync(pair.Second.Client, "missed 49", "2");
        await HasAsync(pair.Second.Client, "missed 0", null);
        VerifyTableResponse compared = await pair.VerifyAsync();
        Assert.Equal((0UL, true), (compared.Differing, compared.Items >= items - 1));
    }

    [Fact(Explicit = true)]
    public async Task An_application_that_loses_its_region_goes_on_in_the_other_one_and_finds_what_had_been_sent()
    {
        ConcurrentDictionary<string, bool> acknowledged = new();
        using CancellationTokenSource late = new(Eventually.Patience);
        Task writing = Task.WhenAll(
            Enumerable.Range(0, Writers).Select(writer => WriteAsync(writer, acknowledged, late.Token)));
        await Eventually.IsSoAsync(
            "the first region takes writes", () => Task.FromResult(acknowledged.Count >= WritesBefore));
        string[] early = [.. acknowledged.Keys];
        foreach (string key in early)
        {
            await HasAsync(pair.Second.Client, key, "1"); // the first region writes on meanwhile
        }

        await pair.First.KillAsync();
        await writing; // every writer goes on in the other region
        foreach (string key in early)
        {
            Assert.Equal("1", await RegionPair.ReadAsync(pair.Second.Client, key));
        }

        await pair.First.StartAsync();
    }

    private static Task HasAsync(AmazonDynamoDBClient client, string key, string? value)
        => Eventually.IsSoAsync(
            $"'{key}' is '{value}'", async () => await RegionPair.ReadAsync(client, key) == value);

    private Task WriteAsync(int items, string value) => Task.WhenAll(Enumerable.Range(0, items).Select(i
        => pair.First.Client.PutItemAsync(
            RegionPair.Table, RegionPair.Item(FormattableString.Invariant($"missed {i}"), value), Token)));

    /// <summary>Writes one item after the other, where the region answers, until the other one has acknowledged
    /// enough.</summary>
    private async Task WriteAsync(
        int writer, ConcurrentDictionary<string, bool> acknowledged, CancellationToken late)
    {
        AmazonDynamoDBClient client = pair.First.Client;
        int moved = 0;
        for (int number = 0; moved < WritesAfter; number++)
        {
            late.ThrowIfCancellationRequested();
            string key = FormattableString.Invariant($"{writer}-{number}");
            try
            {
                await client.PutItemAsync(RegionPair.Table, RegionPair.Item(key, "1"), Token);
                acknowledged[key] = true;
                moved += client == pair.Second.Client ? 1 : 0;
            }
            catch (Exception e) when (e is HttpRequestException or AmazonClientException
                or System.Net.Sockets.SocketException)
            {
                client = pair.Second.Client;
            }
        }
    }
}
