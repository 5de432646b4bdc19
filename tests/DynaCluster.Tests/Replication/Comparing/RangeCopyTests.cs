using DynaCluster.Protocol;
using DynaCluster.Replication.Comparing;
using Google.Protobuf;

namespace DynaCluster.Tests.Replication.Comparing;

public sealed class RangeCopyTests
{
    private readonly RangeCopy _copy = new(begun: 1, [new HashRange(10, 19), new HashRange(40, 49)]);

    [Theory]
    [InlineData(19, 19)]
    [InlineData(20, 40)]
    [InlineData(49, 49)]
    public void Only_hashes_that_do_not_differ_are_skipped(ulong reached, ulong next)
        => Assert.Equal(At(next), _copy.Pass(At(reached)));

    [Fact]
    public void The_copy_is_complete_after_the_last_range()
        => Assert.Equal(new ShippingPlace { Copied = true }, _copy.Pass(At(50)));

    private static ShippingPlace At(ulong hash)
        => new() { CopiedTo = ByteString.CopyFrom(ReplicationBed.Version(hash).Key.Span[..sizeof(ulong)]) };
}
