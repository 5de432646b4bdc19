using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Storage.Disks;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Storage.Disks;

public sealed class DiskReserveTests : IDisposable
{
    private const long Mebibyte = 1024L * 1024;
    private const long Gibibyte = 1024 * Mebibyte;

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new();
    private DiskSpace _space = new(100 * Gibibyte, 50 * Gibibyte);
    private int _asked;

    [Theory]
    [InlineData(100 * Gibibyte, 100 * Gibibyte, 0, 5 * Gibibyte)]
    [InlineData(10 * Gibibyte, 10 * Gibibyte, 0, Gibibyte)]
    [InlineData(300 * Mebibyte, 280 * Mebibyte, 0, 70 * Mebibyte)]
    [InlineData(300 * Mebibyte, 30 * Mebibyte, 250 * Mebibyte, 70 * Mebibyte)] // full of our own data
    [InlineData(500 * Gibibyte, 300 * Mebibyte, 0, 75 * Mebibyte)] // full of others'
    public void The_default_reserve_fits_the_room_that_the_data_can_have(long total, long free, long used, long reserve)
    {
        _space = new(total, free) { Occupied = used };
        Assert.Equal(reserve, Reserve(null).ReserveBytes);
    }

    [Fact]
    public void The_default_reserve_grows_with_the_room_and_stays_while_the_disk_fills()
    {
        _space = new(500 * Gibibyte, 40 * Mebibyte);
        DiskReserve reserve = Reserve(null);
        Assert.False(At(reserve, 100 * Gibibyte));
        Assert.True(At(reserve, 4 * Gibibyte));
        Assert.Equal(5 * Gibibyte, reserve.ReserveBytes);
    }

    /// <summary>Log, flushes and ballast together, beside a reserve for compactions.</summary>
    [Theory]
    [InlineData(64)]
    [InlineData(300)]
    [InlineData(2048)]
    public void What_needs_room_takes_less_than_half_of_a_small_disk(long mebibytes)
    {
        DiskShares shares = new(mebibytes * Mebibyte);
        long log =
            (SegmentLogStore.LogSegmentsMin + SegmentLogStore.LogSegmentsSpare + 3) * (long)shares.LogSegmentBytes;
        long taken = log + shares.Flushing.TotalBytesMax + DiskShares.BallastBytes(shares.ReserveBytes);
        Assert.InRange(taken, 1, shares.Room / 2);
    }

    [Fact]
    public void A_large_disk_changes_no_part()
    {
        DiskShares shares = new(8 * Gibibyte);
        Assert.Equal(Limits.LogSegmentBytes, shares.LogSegmentBytes);
        Assert.Equal(new FlushLimits(), shares.Flushing);
    }

    [Fact]
    public void Growing_writes_are_taken_above_the_reserve() => Assert.False(Reserve(1000).IsNearlyFull);

    [Fact]
    public void Hazard23_growing_writes_are_refused_below_the_reserve()
    {
        DiskReserve reserve = Reserve(1000);
        _space = _space with { Available = 999 };
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(reserve.IsNearlyFull);
    }

    [Fact]
    public void Growing_writes_are_taken_again_when_an_eighth_more_is_free()
    {
        _space = _space with { Available = 999 };
        DiskReserve reserve = Reserve(1000);
        Assert.True(At(reserve, 1124));
        Assert.False(At(reserve, 1125));
    }

    /// <summary>A node that wrote its whole reserve between two looks ended with a log that had no room.</summary>
    [Fact]
    public void A_small_reserve_is_looked_after_before_it_can_be_gone()
    {
        DiskReserve reserve = Reserve(13 * Mebibyte);
        _space = _space with { Available = 12 * Mebibyte };
        _time.Advance(TimeSpan.FromMilliseconds(13));
        Assert.True(reserve.IsNearlyFull);
    }

    [Fact]
    public void The_disk_is_asked_at_most_once_a_second()
    {
        DiskReserve reserve = Reserve(1000);
        for (int at = 0; at < 100; at++)
        {
            _ = reserve.IsNearlyFull;
        }

        Assert.Equal(1, _asked);
    }

    [Fact]
    public void The_ballast_holds_room_and_is_given_up_when_there_is_none()
    {
        string file = _folder["ballast"];
        using DiskReserve reserve = Reserve(4_000_000, new Ballast(file, 3_000_000));
        Assert.Equal(3_000_000, new FileInfo(file).Length);
        At(reserve, 100);
        Assert.False(File.Exists(file));
        At(reserve, 100_000_000);
        Assert.True(File.Exists(file));
    }

    [Fact]
    public void A_write_that_finds_the_disk_full_releases_the_ballast_before_the_next_sample()
    {
        using DiskReserve reserve = Reserve(4_000_000, new Ballast(_folder["ballast"], 3_000_000));
        reserve.NoteFull();
        Assert.False(File.Exists(_folder["ballast"]));
    }

    [Fact]
    public void A_disk_that_cannot_be_asked_changes_nothing()
    {
        DiskReserve reserve = new(
            () => _asked++ == 0 ? new DiskSpace(100, 0) : throw new IOException(), 10, null, _time);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(reserve.IsNearlyFull);
    }

    [Fact]
    public void A_real_disk_tells_its_space() => Assert.True(DiskSpace.Of(_folder.Path).Total > 0);

    public void Dispose() => _folder.Dispose();

    private bool At(DiskReserve reserve, long available)
    {
        _space = _space with { Available = available };
        _time.Advance(TimeSpan.FromSeconds(1));
        return reserve.IsNearlyFull;
    }

    private DiskReserve Reserve(long? bytes, Ballast? ballast = null) => new(
        () =>
        {
            _asked++;
            return _space;
        },
        bytes,
        ballast,
        _time);
}
