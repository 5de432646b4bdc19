using System.Globalization;
using System.Numerics;
using System.Text.Json.Nodes;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Router.Streams;

/// <summary>The rules of docs/internals/streams.md that connectors rely on, on a server whose days pass quickly.
/// </summary>
[Trait("Suite", "streams")]
public sealed class StreamRulesTests : IAsyncLifetime
{
    private readonly string _port = $"{FreePorts.Take()}";
    private MovedClock _clock = null!; // set before each test
    private ServerProcess _server = null!; // likewise
    private EventTable _table = null!; // likewise

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _clock = await MovedClock.CreateAsync();
        await StartAsync();
        _table = await EventTable.CreateAsync(new DynaClient($"127.0.0.1:{_port}"));
    }

    public async ValueTask DisposeAsync()
    {
        // A failed start leaves some of them null.
        if (_table is not null)
        {
            await _table.Client.DisposeAsync();
        }

        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        if (_clock is not null)
        {
            await _clock.DisposeAsync();
        }
    }

    [Fact(Explicit = true)]
    public async Task Ids_lineage_and_numbers_are_as_connectors_expect_after_a_split_and_a_roll_over()
    {
        StreamShard[] first = await _table.ListAsync();
        string early = await _table.IteratorAsync(first[0].ShardId);
        await _table.WriteRoundAsync();
        await SplitAsync();
        await _table.WriteRoundAsync();
        long before = _clock.NowMs;
        await _table.RollOverAsync(() => PassAsync(hours: 5));
        await _table.WriteRoundAsync();
        StreamShard[] all = await _table.ListAsync();

        Assert.Equal("ExpiredIteratorException", await ErrorOfAsync(() => _table.DrainAsync(early)));
        Assert.Matches(@"\Aarn:aws:dynamodb:us-east-1:\d{12}:table/events/stream/[-\d:.T]+\z", _table.StreamArn);
        Assert.All(all, static shard => Assert.Matches(@"\AshardId-\d{20}-\w{1,36}\z", shard.ShardId));
        Assert.All(all.Where(EventTable.IsOpen), shard => Assert.InRange(
            long.Parse(shard.ShardId.Split('-')[1], CultureInfo.InvariantCulture), before + 1, _clock.NowMs));
        Assert.Empty(IdsOf(first).Except(IdsOf(all)));
        Assert.Equal(IdsOf(all).Order(StringComparer.Ordinal), IdsOf(all));
        Assert.Equal(IdsOf(all), await ListOverHttpAsync(limit: 2, parent: null));
        Assert.Equal(2, all.CountBy(static one => one.ParentShardId).Where(static one => one.Key != "").Max(
            static one => one.Value));
        List<StreamRecord> records = [];
        foreach (StreamShard shard in all)
        {
            await CheckLineageAsync(shard, [.. all.Where(one => one.ParentShardId == shard.ShardId)]);
            records.AddRange(await CheckPositionsAsync(shard));
        }

        Assert.Equal(3 * EventTable.Items, records.DistinctBy(static one => one.EventId).Count());
        Assert.All(records.GroupBy(static one => one.Keys["pk"]), static item =>
        {
            Assert.Equal(item.OrderBy(static one => one.SequenceNumber, StringComparer.Ordinal), item);
            Assert.Equal(item.OrderBy(static one => NumberOf(one.SequenceNumber)), item);
            Assert.Equal(item.OrderBy(static one => one.CreationSeconds), item);
        });
    }

    [Fact(Explicit = true)]
    public async Task What_has_expired_is_reported_as_gone_and_a_new_stream_is_listed_first()
    {
        await _table.WriteRoundAsync();
        await SplitAsync();
        StreamShard[] before = await _table.ListAsync();
        string gone = before.Single(static one => !EventTable.IsOpen(one)).ShardId;
        string trimmed = before.Single(static one => EventTable.IsOpen(one) && one.ParentShardId == "").ShardId;
        List<StreamRecord> records = await _table.ReadAsync(trimmed);

        await PassAsync(hours: 25);
        await Eventually.IsSoAsync("the day is trimmed", async ()
            => !IdsOf(await _table.ListAsync()).Contains(gone) && await _table.ReadAsync(trimmed) is []);

        Assert.Equal("ResourceNotFoundException", await ErrorOfAsync(() => _table.IteratorAsync(gone)));
        Assert.Equal(2, (await _table.ListAsync()).Count(one => one.ParentShardId == gone));
        Assert.Equal("TrimmedDataAccessException", await ErrorOfAsync(
            () => _table.ReadAsync(trimmed, "AFTER_SEQUENCE_NUMBER", records[0].SequenceNumber)));
        Assert.Empty(await _table.ReadAsync(trimmed, "AFTER_SEQUENCE_NUMBER", records[^1].SequenceNumber));

        await EventTable.SetStreamAsync(_table.Client, isEnabled: false);
        Assert.DoesNotContain(await _table.ListAsync(), EventTable.IsOpen);
        string current = (await EventTable.SetStreamAsync(_table.Client, isEnabled: true)).LatestStreamArn;
        Assert.Equal(
            [current, _table.StreamArn],
            await _table.Client.ListStreamsAsync(EventTable.Name, Token).Select(static one => one.StreamArn)
                .ToListAsync(Token));
    }

    [Fact(Explicit = true)]
    public async Task The_retention_tag_keeps_the_stream_of_a_deleted_table_for_its_hours()
    {
        await _table.Client.TagAsync(_table.Arn, [new("dynacluster:stream-retention-hours", "72")], Token);
        await _table.WriteRoundAsync();
        await _table.Client.DeleteTableAsync(EventTable.Name, Token);
        await Eventually.IsSoAsync(
            "the table is gone", async () => !await _table.Client.ListTablesAsync(Token).AnyAsync(Token));
        EventTable plain = await EventTable.CreateAsync(_table.Client);
        await EventTable.SetStreamAsync(_table.Client, isEnabled: false);

        await PassAsync(hours: 70);
        await UntilGoneAsync(plain);
        int count = 0;
        foreach (StreamShard shard in await _table.ListAsync())
        {
            count += (await _table.ReadAsync(shard.ShardId)).Count;
        }

        Assert.Equal(EventTable.Items, count);
        await PassAsync(hours: 3);
        await UntilGoneAsync(_table);
    }

    private static BigInteger NumberOf(string digits) => BigInteger.Parse(digits, CultureInfo.InvariantCulture);

    private static IEnumerable<string> IdsOf(IEnumerable<StreamShard> shards)
        => shards.Select(static shard => shard.ShardId);

    private static async Task<string> ErrorOfAsync(Func<Task> call)
        => (await Assert.ThrowsAnyAsync<DynaException>(call)).Name;

    private static Task UntilGoneAsync(EventTable table) => Eventually.IsSoAsync("the stream has expired", async ()
        => !await table.Client.ListStreamsAsync(EventTable.Name, Token)
            .AnyAsync(one => one.StreamArn == table.StreamArn, Token));

    private async Task CheckLineageAsync(StreamShard shard, StreamShard[] children)
    {
        Assert.Equal(EventTable.IsOpen(shard), children is []);
        Assert.Equal(IdsOf(children), await ListOverHttpAsync(limit: null, shard.ShardId));
        Assert.All(children, child =>
        {
            Assert.True(string.CompareOrdinal(child.ShardId, shard.ShardId) > 0);
            Assert.True(NumberOf(child.StartingSequenceNumber) > NumberOf(shard.EndingSequenceNumber));
        });
    }

    private async Task<List<StreamRecord>> CheckPositionsAsync(StreamShard shard)
    {
        string iterator = await _table.IteratorAsync(shard.ShardId);
        (List<StreamRecord> records, string next) = await _table.DrainAsync(iterator);
        Assert.Equal(EventTable.IsOpen(shard), next.Length > 0);
        Assert.Equal(records, (await _table.DrainAsync(iterator)).Records); // a second reader
        Assert.Equal(
            records, await _table.ReadAsync(shard.ShardId, "AT_SEQUENCE_NUMBER", shard.StartingSequenceNumber));
        Assert.All(records, static record => Assert.Matches(@"\A\d{21,40}\z", record.SequenceNumber));
        return records;
    }

    /// <summary>The .NET client has no pages and no filter.</summary>
    private async Task<List<string>> ListOverHttpAsync(int? limit, string? parent)
    {
        using HttpClient http = new();
        http.DefaultRequestHeaders.Add("X-Amz-Target", "DynamoDBStreams_20120810.DescribeStream");
        List<string> ids = [];
        JsonNode? page = null;
        while (page is null || page["LastEvaluatedShardId"] is not null)
        {
            JsonObject request = new()
            {
                ["StreamArn"] = _table.StreamArn,
                ["Limit"] = limit,
                ["ExclusiveStartShardId"] = ids.LastOrDefault(),
            };
            if (parent is not null)
            {
                request["ShardFilter"] = new JsonObject { ["Type"] = "CHILD_SHARDS", ["ShardId"] = parent };
            }

            using StringContent body = new(request.ToJsonString(), null, "application/x-amz-json-1.0");
            using HttpResponseMessage response = await http.PostAsync(new Uri(_server.Endpoint), body, Token);
            page = JsonNode.Parse(await response.Content.ReadAsStringAsync(Token))!["StreamDescription"]!;
            ids.AddRange(page["Shards"]!.AsArray().Select(static shard => (string)shard!["ShardId"]!));
        }

        return ids;
    }

    private async Task SplitAsync()
    {
        using AdminClient admin = new($"127.0.0.1:{_port}");
        await new ClusterOperator(admin, Token).SplitAsync(1);
    }

    /// <summary>A server postpones deletions if its clock jumps while it runs.</summary>
    private async Task PassAsync(double hours)
    {
        _server.Terminate();
        await _server.WaitForExitAsync(Eventually.Patience);
        await _server.DisposeAsync();
        _clock.Advance(hours);
        await StartAsync();
    }

    private async Task StartAsync() => _server = await ServerProcess.StartAsync(
        _clock.Folder.At("data"), ["--groups", "2", "--grpc-port", _port, "--disk-reserve", "0"],
        ["env", .. _clock.Environment.Select(static one => $"{one.Key}={one.Value}")]);
}
