using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Replication.Comparing;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Receiving;

namespace DynaCluster.Tests.Replication.Comparing;

/// <summary>Two regions whose items the test says; all of this one's lie in its first group.</summary>
public sealed class TableVerificationTests : IDisposable
{
    private static readonly ulong s_time = HybridTime.Of(1_900_000_000_000);
    private static readonly VersionedItem s_same = ReplicationBed.Version(5, s_time);

    private readonly ReplicationBed _bed = new();
    private readonly StoredVersions _here = new(s_same, ReplicationBed.Version(9, s_time));
    private readonly StoredVersions _there = new(s_same, ReplicationBed.Version(9, s_time));
    private readonly RegionLinks _links;

    public TableVerificationTests()
    {
        StoredVersions none = new();
        _links = new RegionLinks(_bed.Parts.Connect);
        _links.Follow(_bed.Catalog.Current);
        _bed.Groups.OnReplicate = (request, _) =>
        {
            StoredVersions stored = request.Group == 1 ? _here : none;
            return Task.FromResult(request.Digest is { } digest
                ? new ReplicationResponse { Digest = stored.Sum(digest) }
                : new ReplicationResponse { Versions = stored.List(request.Versions) });
        };
        _bed.Other.OnDigest = request => new RegionDigestResponse { Digest = _there.Sum(request.Range) };
        _bed.Other.OnList = request => new RegionVersionsResponse { Versions = _there.List(request.Range) };
    }

    public void Dispose() => _links.Dispose();

    [Fact]
    public async Task Equal_regions_have_no_difference()
    {
        VerifyTableResponse compared = await VerifyAsync();
        Assert.Equal((2UL, 0UL), (compared.Items, compared.Differing));
    }

    [Fact]
    public async Task A_key_with_another_version_there_is_named_with_both_times()
    {
        _there.Set(s_same, ReplicationBed.Version(9, s_time + HybridTime.Of(7)));
        KeyDifference difference = Assert.Single((await VerifyAsync()).Keys);
        Assert.Equal(
            ("""{"pk":{"S":"a"}}""", 7, "here"),
            (difference.Key, difference.OtherMs - difference.OwnMs, difference.OtherRegion));
    }

    [Fact]
    public async Task A_key_that_only_one_region_has_is_named()
    {
        _there.Set(s_same);
        KeyDifference difference = Assert.Single((await VerifyAsync()).Keys);
        Assert.Equal((true, 0), (difference.OwnMs > 0, difference.OtherMs));
    }

    [Fact]
    public async Task A_write_that_was_still_on_its_way_is_no_difference()
    {
        _there.Set(s_same);
        _bed.Other.OnList = request =>
        {
            VersionsResponse before = _there.List(request.Range);
            _there.Set(s_same, ReplicationBed.Version(9, s_time)); // it arrives before the second look
            return new RegionVersionsResponse { Versions = before };
        };
        Assert.Equal(0UL, (await VerifyAsync()).Differing);
    }

    /// <summary>Time passes as long as it is not done.</summary>
    private async Task<VerifyTableResponse> VerifyAsync()
    {
        Task<VerifyTableResponse> verifying = new TableVerification(
            _bed.Parts,
            new RegionRanges(_bed.Parts),
            _bed.Catalog.Current.Find(ReplicationBed.Table)!, // it is in the catalog, as the region is
            _links.Find(ReplicationBed.There)!).RunAsync(10, TestContext.Current.CancellationToken);
        while (!verifying.IsCompleted)
        {
            await _bed.Time.AdvanceInStepsAsync(TimeSpan.FromSeconds(1));
        }

        return await verifying;
    }
}
