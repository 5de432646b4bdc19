using DynaCluster.Replication.Comparing;

namespace DynaCluster.Tests.Replication.Comparing;

public sealed class RangeComparisonTests
{
    [Theory]
    [InlineData(0, ulong.MaxValue)]
    [InlineData(1UL << 62, (2UL << 62) - 1)]
    [InlineData(10, 20)]
    public async Task Every_part_with_a_difference_is_found(ulong low, ulong high)
    {
        ulong[] equal = [low, low + 3, high];
        ulong differing = low + ((high - low) / 3);
        HashRange found = Assert.Single(await FindAsync(new HashRange(low, high), [.. equal, differing], equal));
        Assert.InRange(differing, found.Low, found.High);
    }

    [Fact]
    public async Task What_is_equal_is_not_found()
        => Assert.Empty(await FindAsync(HashRange.All, [1, 1UL << 40, ulong.MaxValue], [1, 1UL << 40, ulong.MaxValue]));

    [Fact]
    public async Task When_one_side_is_empty_all_that_the_other_has_is_found()
    {
        ulong[] all = [0, 1UL << 50, 1UL << 63, ulong.MaxValue];
        List<HashRange> found = await FindAsync(HashRange.All, all, []);
        Assert.All(all, hash => Assert.Contains(found, range => range.Low <= hash && hash <= range.High));
    }

    private static Task<List<HashRange>> FindAsync(HashRange range, ulong[] own, ulong[] other)
    {
        StoredVersions here = new([.. own.Select(hash => ReplicationBed.Version(hash))]);
        StoredVersions there = new([.. other.Select(hash => ReplicationBed.Version(hash))]);
        return new RangeComparison(
            (request, _) => Task.FromResult(here.Sum(request)), (request, _) => Task.FromResult(there.Sum(request)))
            .FindAsync(range, TestContext.Current.CancellationToken);
    }
}
