using System.Globalization;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Router.Streams;

/// <summary>A consumer that starts at LATEST, and relies on what the connectors in docs/how-to/connectors.md rely on.
/// It fails if a shard is reported as missing or trimmed, because those would give the shard up.</summary>
/// <param name="startedMs">As in Flink, a shard whose id is older is read from its end.</param>
internal sealed class StrictConnector(EventTable table, long startedMs)
{
    private readonly Dictionary<string, Position> _shards = [];
    private readonly List<StreamRecord> _received = [];

    /// <summary>Polls until it has every change of the rounds so far, once and in order for each item.</summary>
    public async Task CatchUpAsync()
    {
        await Eventually.IsSoAsync("all records have arrived", async () =>
        {
            try
            {
                await PollAsync();
            }
            catch (DynaException e) when (e is ServiceUnavailableException or OutcomeUnknownException)
            {
                return false; // every connector retries these
            }

            return _received.Count >= table.Rounds * EventTable.Items;
        });
        foreach (IGrouping<AttributeValue, StreamRecord> item in _received.GroupBy(static one => one.Keys["pk"]))
        {
            string[] numbers = [.. item.Select(static one => one.SequenceNumber)];
            Assert.Equal(
                Enumerable.Range(1, table.Rounds).Select(static round => $"{round}"),
                item.Select(static one => one.NewImage["round"].N));
            Assert.Equal(numbers.Distinct().Order(StringComparer.Ordinal), numbers);
        }
    }

    private async Task PollAsync()
    {
        StreamShard[] listed = await table.ListAsync();
        Assert.Empty(_shards.Keys.Except(listed.Select(static shard => shard.ShardId))); // an id never changes
        foreach (StreamShard shard in listed) // a parent comes before its children
        {
            if (!_shards.TryGetValue(shard.ShardId, out Position? position))
            {
                bool isOlder = long.Parse(shard.ShardId.Split('-')[1], CultureInfo.InvariantCulture) < startedMs;
                position = _shards[shard.ShardId] =
                    new(await table.IteratorAsync(shard.ShardId, isOlder ? "LATEST" : "TRIM_HORIZON"));
            }

            if (shard.ParentShardId.Length == 0 || _shards[shard.ParentShardId].Iterator.Length == 0)
            {
                await ReadAsync(shard.ShardId, position);
            }
        }
    }

    private async Task ReadAsync(string shard, Position position)
    {
        try
        {
            (List<StreamRecord> records, position.Iterator) = await table.DrainAsync(position.Iterator);
            position.Checkpoint = records.LastOrDefault()?.SequenceNumber ?? position.Checkpoint;
            _received.AddRange(records);
        }
        catch (DynaException e) when (e.Name == "ExpiredIteratorException")
        {
            position.Iterator = await table.IteratorAsync(
                shard, position.Checkpoint is null ? "TRIM_HORIZON" : "AFTER_SEQUENCE_NUMBER", position.Checkpoint);
        }
    }

    private sealed class Position(string iterator)
    {
        public string Iterator { get; set; } = iterator;

        public string? Checkpoint { get; set; }
    }
}
