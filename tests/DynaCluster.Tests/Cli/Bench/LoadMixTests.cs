using System.Text.Json.Nodes;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Tests.Cli.Bench;

public sealed class LoadMixTests
{
    private const int Draws = 100_000;

    private readonly Random _random = new(1);

    [Theory]
    [InlineData("a", "50% get, 50% update, Zipfian")]
    [InlineData("b", "95% get, 5% update, Zipfian")]
    [InlineData("c", "100% get, Zipfian")]
    [InlineData("d", "95% get, 5% insert, Latest")]
    [InlineData("e", "95% scan, 5% insert, Zipfian")]
    [InlineData("f", "50% get, 50% read-modify-write, Zipfian")]
    public void The_presets_are_those_of_ycsb(string letter, string expected)
        => Assert.Equal(expected, $"{LoadMix.Ycsb[letter]}, {LoadMix.Ycsb[letter].Distribution}");

    [Fact]
    public void Operations_are_chosen_by_their_weights()
    {
        LoadMix mix = LoadMix.Parse("get=7, scan=0,put=2,query=1")!;
        Assert.Equal(
            [(LoadOperation.Get, 0.7), (LoadOperation.Put, 0.2), (LoadOperation.Query, 0.1)],
            Enumerable.Range(0, Draws).CountBy(_ => mix.Choose(_random))
                .Select(static one => (one.Key, Math.Round((double)one.Value / Draws, 2))).Order());
    }

    [Fact]
    public void The_hottest_zipfian_keys_have_the_shares_of_zipfs_law()
    {
        const int Keys = 1_000_000;
        double total = Enumerable.Range(1, Keys).Sum(static rank => Math.Pow(rank, -0.99));
        int[] counts = [.. Draw(KeyDistribution.Zipfian, Keys).CountBy(static key => key)
            .Select(static one => one.Value).OrderDescending()];
        Assert.Equal(1 / total, (double)counts[0] / Draws, 0.003);
        Assert.Equal(Math.Pow(2, -0.99) / total, (double)counts[1] / Draws, 0.003);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(100)]
    public void Every_distribution_reaches_all_keys_and_no_others(int keys) => Assert.All(
        Enum.GetValues<KeyDistribution>(),
        distribution => Assert.Equal(
            Enumerable.Range(0, keys), Draw(distribution, keys).Select(static key => (int)key).Distinct().Order()));

    [Fact]
    public void The_latest_distribution_prefers_the_newest_key() => Assert.Equal(
        999, Draw(KeyDistribution.Latest, 1000).CountBy(static key => key).MaxBy(static one => one.Value).Key);

    [Theory]
    [InlineData(TableLayout.ItemBytesMin, true)]
    [InlineData(1000, false)]
    [InlineData(1007, true)]
    [InlineData(TableLayout.ItemBytesMax, false)]
    public void An_item_has_exactly_the_requested_size(int bytes, bool hasSortKey)
    {
        TableLayout layout = new("load", KeyChooser.KeysMax, bytes) { HasSortKey = hasSortKey };
        byte[] body = new byte[layout.RequestBytesMax];
        int length = layout.WriteRequest(LoadOperation.Put, KeyChooser.KeysMax - 1, false, _random, body);
        Assert.Equal(bytes, JsonNode.Parse(body.AsSpan(0, length))!["Item"]!.AsObject()
            .Sum(static one => one.Key.Length + one.Value!["S"]!.ToString().Length));
    }

    [Fact]
    public void Percentiles_are_rounded_up_by_less_than_one_percent()
    {
        LatencyDistribution latency = new();
        double[] sorted = [.. Enumerable.Range(0, 1000).Select(_ => Math.Pow(10, -3 + (6 * _random.NextDouble())))
            .Order()];
        Array.ForEach(sorted, seconds => latency.Add(seconds));
        Assert.All([1, 500, 990, 999, 1000], rank => Assert.InRange(
            latency.At(rank / 1000.0), 1000 * sorted[rank - 1], 1010 * sorted[rank - 1]));
    }

    private long[] Draw(KeyDistribution distribution, long keys)
    {
        KeyChooser chooser = new(distribution, keys);
        return [.. Enumerable.Range(0, Draws).Select(_ => chooser.Next(_random, keys - 1))];
    }
}
