using System.Globalization;
using DynaCluster.Client;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>Reads the stream of a <see cref="RoundTable"/>. A shard waits only for its parent, and shards are listed
/// only when one has ended, so a wrong parent or an incomplete list shows in the result.</summary>
internal sealed class LineageReader(DynaClient client, string stream)
{
    private readonly Dictionary<string, string> _iterators = [];

    /// <summary>The amount is null for a deletion.</summary>
    public List<(string Key, int? Amount)> Changes { get; } = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Reads one page of each shard that is ready.</summary>
    public async Task PollAsync()
    {
        if (_iterators.Count == 0)
        {
            await OpenChildrenAsync(parent: "");
        }

        foreach ((string shard, string iterator) in _iterators.ToArray())
        {
            GetRecordsResponse page = await client.GetRecordsAsync(new() { ShardIterator = iterator }, Token);
            Changes.AddRange(page.Records.Select(static record => (record.Keys["pk"].S, AmountOf(record))));
            _iterators[shard] = page.NextShardIterator;
            if (page.NextShardIterator.Length == 0)
            {
                _iterators.Remove(shard);
                Assert.Equal(2, await OpenChildrenAsync(shard));
            }
        }
    }

    private static int? AmountOf(StreamRecord record)
        => record.NewImage is { } item ? int.Parse(item["amount"].N, CultureInfo.InvariantCulture) : null;

    private async Task<int> OpenChildrenAsync(string parent)
    {
        string[] children = [.. (await client.DescribeStreamAsync(stream, Token)).Shards
            .Where(shard => shard.ParentShardId == parent).Select(static shard => shard.ShardId)];
        foreach (string child in children)
        {
            _iterators[child] = await client.GetShardIteratorAsync(
                new() { StreamArn = stream, ShardId = child, ShardIteratorType = "TRIM_HORIZON" }, Token);
        }

        return children.Length;
    }
}
