using DynaCluster.Model.Quantities;

namespace DynaCluster.Tests.Model.Quantities;

public sealed class QuantityTests
{
    [Theory]
    [InlineData("64000000", 64_000_000)]
    [InlineData("64MB", 64_000_000)]
    [InlineData(" 64 mb ", 64_000_000)]
    [InlineData("1.5GB", 1_500_000_000)]
    [InlineData("1GiB", 1_073_741_824)]
    [InlineData("1.1KiB", 1126)]
    [InlineData("2TB", 2_000_000_000_000)]
    [InlineData("1e3", 1000)]
    [InlineData("12.0", 12)]
    [InlineData("512B", 512)]
    [InlineData("0", 0)]
    public void A_size_is_read_with_its_unit(string text, long bytes)
    {
        Assert.True(ByteSize.TryParse(text, out long read));
        Assert.Equal(bytes, read);
    }

    [Theory]
    [InlineData("")]
    [InlineData("MB")]
    [InlineData("-1")]
    [InlineData("1.5")]
    [InlineData("1,5GB")]
    [InlineData("1G")]
    [InlineData("1 GB or so")]
    [InlineData("9000000000TB")]
    [InlineData("1e99")]
    [InlineData("NaN")]
    public void What_is_no_size_or_can_mean_two_is_refused(string text)
        => Assert.False(ByteSize.TryParse(text, out _));

    [Theory]
    [InlineData("3", 3000)]
    [InlineData("0.5", 500)]
    [InlineData("500ms", 500)]
    [InlineData("30s", 30_000)]
    [InlineData("5m", 300_000)]
    [InlineData("5 min", 300_000)]
    [InlineData("2H", 7_200_000)]
    [InlineData("1d", 86_400_000)]
    public void A_time_is_read_with_its_unit(string text, double milliseconds)
    {
        Assert.True(Duration.TryParse(text, out TimeSpan read));
        Assert.Equal(milliseconds, read.TotalMilliseconds);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-3s")]
    [InlineData("3 parsecs")]
    [InlineData("9000000000d")]
    public void What_is_no_time_is_refused(string text) => Assert.False(Duration.TryParse(text, out _));

    [Theory]
    [InlineData(0, "0B")]
    [InlineData(999, "999B")]
    [InlineData(314_572_800, "314MB")]
    [InlineData(1_073_741_824, "1GB")]
    [InlineData(9_590_000_000, "9.5GB")]
    public void A_size_is_described_so_that_it_can_be_read_again(long bytes, string text)
    {
        Assert.Equal(text, ByteSize.Describe(bytes));
        Assert.True(ByteSize.TryParse(text, out long read));
        Assert.InRange(read, bytes * 0.9, bytes);
    }
}
