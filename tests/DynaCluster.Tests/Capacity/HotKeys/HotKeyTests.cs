using System.Text;
using CsCheck;
using DynaCluster.Capacity.HotKeys;
using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Capacity.HotKeys;

public sealed class HotKeyTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly CapacityCatalog _catalog;
    private readonly TableMeters _meters;
    private readonly HotKeyTracker _tracker;

    public HotKeyTests()
    {
        _catalog = new CapacityCatalog(_time);
        _catalog.Create(
            0, change: static table => table.SortKey = new KeyAttribute { Name = "sk", Type = KeyType.String });
        (_meters, _tracker) = (new TableMeters(_catalog.View, _time), new HotKeyTracker(_time));
    }

    [Fact]
    public void A_sketch_brackets_the_count_of_every_frequent_key()
        => Gen.Select(Gen.Int[0, 6].Select(Gen.Int[0, 60], static (x, y) => x < 3 ? x : y), Gen.Int[1, 16])
            .Array[0, 500].Sample(
            static samples =>
            {
                const int capacity = 8;
                KeySketch sketch = new(capacity);
                Array.ForEach(samples, one => sketch.Add(new KeySample(1, 1, (ulong)one.Item1, 0, default, one.Item2)));
                foreach (IGrouping<int, int> key in samples.GroupBy(static one => one.Item1, static one => one.Item2))
                {
                    KeyCount? counter = sketch.Counters.SingleOrDefault(one => one.Id == (ulong)key.Key);
                    Assert.InRange(
                        key.Sum(), counter?.Count - counter?.Overcount ?? 0, counter?.Count ?? sketch.Total / capacity);
                }
            });

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void The_ten_hottest_keys_of_a_zipf_load_are_found()
    {
        const int keys = 100_000, scale = 200_000;
        int[] load = [.. Enumerable.Range(1, keys).SelectMany(static rank => Enumerable.Repeat(rank, scale / rank))];
        new Random(1).Shuffle(load);
        byte[][] stored = [.. Enumerable.Range(0, keys + 1).Select(static rank => KeyOf($"{rank}", "s"))];
        TableMeter meter = _meters.Find(1)!;
        Array.ForEach(load, rank => _tracker.Note(meter, 0, stored[rank], isWhole: true));

        // The samples are random, and the tenth key has only a tenth more requests than the eleventh.
        (string Key, long Count)[] found = Read(new(), limit: 13);
        Assert.Superset(Enumerable.Range(1, 10).Select(static rank => $"{rank}").ToHashSet(),
            found.Select(static one => one.Key).ToHashSet());
        Assert.InRange(found[0].Count, 0.93 * scale, 1.07 * scale);
    }

    [Fact]
    public void A_quiet_node_counts_every_request_and_forgets_it_after_ten_minutes()
    {
        Note("a", "1", "a", "2", "b\0ü", "1");
        Assert.Equal([("a", 2), ("b\0ü", 1)], Read(new()));
        _time.Advance(TimeSpan.FromMinutes(10));
        Assert.Empty(Read(new()));
        Assert.Equal(3, Assert.Single(_tracker.ReadHeat(1).Heat).Requests.Sum());
        Assert.Empty(_tracker.ReadHeat(2).Heat);
    }

    [Fact]
    public void Contributor_insights_keeps_whole_keys_for_a_day()
    {
        Note("before", "1");
        Assert.Null(_catalog.Change(new() { Insights = new() { IsEnabled = true } }));
        Note("a", "1", "a", "2", "a", "2");
        _time.Advance(TimeSpan.FromHours(23));
        Assert.Equal([("a", 3)], Read(new() { Hours = 24 }));
        Assert.Equal([("a/2", 2), ("a/1", 1)], Read(new() { Hours = 24, HasSortKey = true }));
        Assert.Empty(Read(new() { Hours = 1 }));
        Assert.Empty(Read(new() { Hours = 24, IsThrottled = true }));
        _time.Advance(TimeSpan.FromHours(2));
        Assert.Empty(Read(new() { Hours = 24 }));
    }

    [Fact]
    public void Long_keys_are_cut_but_counted_apart()
    {
        string common = new('x', 1000);
        Note(common + "a", "1", common + "b", "1");
        Assert.Equal([(common[..KeySketch.KeyBytesMax], 1), (common[..KeySketch.KeyBytesMax], 1)], Read(new()));
    }

    private static byte[] KeyOf(string partition, string sort)
    {
        using ItemWriter first = new(), second = new();
        first.String(Encoding.UTF8.GetBytes(partition));
        second.String(Encoding.UTF8.GetBytes(sort));
        return KeyCodec.BaseKey(1, new AttributeView(first.Written), new AttributeView(second.Written));
    }

    private void Note(params string[] keys)
    {
        foreach (string[] key in keys.Chunk(2))
        {
            _tracker.Note(_meters.Find(1)!, 0, KeyOf(key[0], key[1]), isWhole: true);
        }
    }

    private (string Key, long Count)[] Read(HotKeysRequest request, int limit = 10) =>
    [
        .. _tracker.Read(request, _catalog.Resource, limit).Keys.Select(counter =>
        {
            HotKey key = StorageKeyParts.Describe(counter, _catalog.Resource);
            return (string.Join('/', key.PartitionKey.Concat(key.SortKey)), counter.Count);
        }),
    ];
}
