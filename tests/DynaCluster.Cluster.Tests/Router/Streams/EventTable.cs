using DynaCluster.Client;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Router.Streams;

/// <summary>A table with a stream, whose items are all written once in each round.</summary>
internal sealed class EventTable(DynaClient client, TableDescription table)
{
    public const string Name = "events";
    public const int Items = 30;

    public DynaClient Client => client;

    public string Arn => table.TableArn;

    public string StreamArn => table.LatestStreamArn;

    public int Rounds { get; private set; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<EventTable> CreateAsync(DynaClient client)
    {
        await client.CreateTableAsync(Name, ("pk", "S"), token: Token);
        return new EventTable(client, await SetStreamAsync(client, isEnabled: true));
    }

    public static async Task<TableDescription> SetStreamAsync(DynaClient client, bool isEnabled)
    {
        async Task<bool> IsActiveAsync() => (await client.DescribeTableAsync(Name, Token)).TableStatus == "ACTIVE";
        StreamSpecification stream = isEnabled
            ? new() { StreamEnabled = true, StreamViewType = "NEW_IMAGE" }
            : new() { StreamEnabled = false };
        await Eventually.IsSoAsync("the table is active", IsActiveAsync);
        await client.UpdateTableAsync(new() { TableName = Name, StreamSpecification = stream }, Token);
        await Eventually.IsSoAsync("the stream has changed", IsActiveAsync);
        return await client.DescribeTableAsync(Name, Token);
    }

    public static bool IsOpen(StreamShard shard) => shard.EndingSequenceNumber.Length == 0;

    public async Task WriteRoundAsync()
    {
        Rounds++;
        for (int key = 0; key < Items; key++)
        {
            await client.PutAsync(Name, new() { ["pk"] = $"k{key}", ["round"] = Rounds }, Token);
        }
    }

    public async Task<StreamShard[]> ListAsync() => [.. (await client.DescribeStreamAsync(StreamArn, Token)).Shards];

    /// <summary>Lets time pass, and waits until the shards that were open have been replaced.</summary>
    public async Task RollOverAsync(Func<Task> passTime)
    {
        string[] open = [.. (await ListAsync()).Where(IsOpen).Select(static shard => shard.ShardId)];
        await passTime();
        await Eventually.IsSoAsync("the shards have rolled over", async ()
            => !open.Except((await ListAsync()).Select(static shard => shard.ParentShardId)).Any());
    }

    public Task<string> IteratorAsync(string shard, string type = "TRIM_HORIZON", string? number = null)
    {
        GetShardIteratorRequest request = new() { StreamArn = StreamArn, ShardId = shard, ShardIteratorType = type };
        if (number is not null)
        {
            request.SequenceNumber = number;
        }

        return client.GetShardIteratorAsync(request, Token);
    }

    /// <returns>The records up to the first empty page, and the next iterator, which is empty at the end.</returns>
    public async Task<(List<StreamRecord> Records, string Next)> DrainAsync(string iterator)
    {
        List<StreamRecord> records = [];
        for (int before = -1; iterator.Length > 0 && before < records.Count;)
        {
            before = records.Count;
            GetRecordsResponse page = await client.GetRecordsAsync(new() { ShardIterator = iterator }, Token);
            records.AddRange(page.Records);
            iterator = page.NextShardIterator;
        }

        return (records, iterator);
    }

    public async Task<List<StreamRecord>> ReadAsync(string shard, string type = "TRIM_HORIZON", string? number = null)
        => (await DrainAsync(await IteratorAsync(shard, type, number))).Records;
}
