using DynaCluster.Model.Time;
using DynaCluster.Node.Items;
using DynaCluster.Node.Regions;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>What regions compare of their copies of a table.</summary>
public sealed class RangeDigestTests
{
    private static readonly VersionedItem[] s_some =
        [.. Enumerable.Range(0, 20).Select(at => RegionsBed.Version($"k{at}", at, 50, 2))];

    [Fact]
    public void Equal_content_has_equal_sums_in_every_part() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, s_some);
        await bed.DeliverAsync(2, s_some.AsEnumerable().Reverse());
        RangeDigestResponse one = await SumAsync(bed, 1, parts: 4);
        Assert.Equal((16, 20L), (one.Digests.Count, one.Versions.Sum(static count => (long)count)));
        Assert.Equal(one, await SumAsync(bed, 2, parts: 4));
    });

    [Fact]
    public void One_other_stamp_changes_one_part() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, s_some);
        RangeDigestResponse before = await SumAsync(bed, 1, parts: 4);
        await bed.DeliverAsync(1, [RegionsBed.Version("k3", 3, 51, 2)]);
        RangeDigestResponse after = await SumAsync(bed, 1, parts: 4);
        Assert.Single(before.Digests.Zip(after.Digests), static pair => pair.First != pair.Second);
    });

    [Fact]
    public void Sums_of_parts_add_up_to_the_sum_of_the_whole() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, s_some);
        ulong whole = (await SumAsync(bed, 1, parts: 0)).Digests.Single();
        RangeDigestResponse parts = await SumAsync(bed, 1, parts: 7);
        Assert.Equal(whole, parts.Digests.Aggregate(0UL, static (sum, digest) => unchecked(sum + digest)));
    });

    [Fact]
    public void Only_versions_of_the_range_count() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, s_some);
        ulong[] hashes = [.. s_some.Select(HashOf).Order()];
        RangeDigestResponse sum = await SumAsync(bed, 1, parts: 0, request =>
            (request.LowHash, request.HighHash) = (hashes[3], hashes[7]));
        Assert.Equal(5UL, sum.Versions.Single());
    });

    [Fact]
    public void Tombstones_count_when_they_are_asked_for_and_young() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, [RegionsBed.Version("a", null, 50, 2), RegionsBed.Version("b", null, 60, 2)]);
        Assert.Equal(
            (0UL, 2UL, 1UL),
            ((await SumAsync(bed, 1, parts: 0)).Versions.Single(),
            (await SumAsync(bed, 1, parts: 0, static request => request.Tombstones = true)).Versions.Single(),
            (await SumAsync(bed, 1, parts: 0, static request =>
                (request.Tombstones, request.TombstonesAbove) = (true, 50))).Versions.Single()));
    });

    [Fact]
    public void Versions_are_listed_in_pages_with_their_digests() => RegionsBed.Run(2, async bed =>
    {
        await bed.DeliverAsync(1, [.. s_some, RegionsBed.Version("a", null, 50, 2)]);
        List<VersionedItem> listed = [];
        VersionsResponse page;
        do
        {
            var request = new VersionsRequest
            {
                Table = bed[1].Definition.Id,
                HighHash = ulong.MaxValue,
                Limit = 6,
                Tombstones = true,
                After = listed.Count == 0 ? Google.Protobuf.ByteString.Empty : listed[^1].Key,
            };
            page = (await bed.AskAsync(1, new ReplicationRequest { Versions = request })).Versions;
            listed.AddRange(page.Versions);
        }
        while (page.More);

        RangeDigestResponse sum = await SumAsync(bed, 1, parts: 0, static request => request.Tombstones = true);
        Assert.Equal(21, listed.Count);
        Assert.Equal(
            sum.Digests.Single(),
            listed.Aggregate(0UL, static (digest, version) => unchecked(digest + version.Digest)));
    });

    [Fact]
    public void A_digest_never_changes() => Assert.Equal(
        0xA72F52766689CD49UL, RangeDigestRead.DigestOf([1, 2, 3], new VersionStamp(4, 5), NodeItems.Item("a", 1)));

    private static async Task<RangeDigestResponse> SumAsync(
        RegionsBed bed, uint region, uint parts, Action<RangeDigestRequest>? change = null)
    {
        var request = new RangeDigestRequest
        {
            Table = bed[region].Definition.Id,
            HighHash = ulong.MaxValue,
            PartsLog2 = parts,
        };
        change?.Invoke(request);
        return (await bed.AskAsync(region, new ReplicationRequest { Digest = request })).Digest;
    }

    private static ulong HashOf(VersionedItem version)
        => System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(version.Key.Span);
}
