using DynaCluster.Model;

namespace DynaCluster.Tests.Model;

public sealed class MemorySharesTests
{
    [Theory]
    [InlineData(512, 0.1)]
    [InlineData(2048, 0.45)]
    [InlineData(65536, 0.7)]
    public void The_shares_of_a_limit_leave_room_for_the_rest_of_the_process(long mebibytes, double cacheShareMin)
    {
        long limit = mebibytes << 20;
        MemoryShares shares = MemoryShares.Within(limit);
        Assert.InRange(shares.HeapBytes + shares.CacheBytes + (2 * shares.WriteBufferBytes), 0, limit - (128 << 20));
        Assert.InRange(shares.CacheBytes, cacheShareMin * limit, limit);
    }

    [Theory]
    [InlineData(2048, 64, 128)]
    [InlineData(65536, 2, 128)]
    [InlineData(8192, 4, 256)]
    [InlineData(8192, 16, 512)]
    [InlineData(262144, 64, 2048)]
    public void Write_buffers_grow_only_with_both_memory_and_processors(long mebibytes, int processors, long expected)
        => Assert.Equal(expected, MemoryShares.Within(mebibytes << 20, processors).WriteBufferBytes >> 20);

    [Theory]
    [InlineData(512, 64)]
    [InlineData(8192, 2048)]
    [InlineData(65536 + 512, 21333)]
    public void Without_a_limit_the_cache_grows_with_the_machine(long mebibytes, long cacheMebibytes)
        => Assert.Equal(cacheMebibytes, MemoryShares.Of(mebibytes << 20).CacheBytes >> 20);
}
