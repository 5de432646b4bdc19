using DynaCluster.Model;
using DynaCluster.Node.Transactions;
using DynaCluster.Protocol;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Transactions;

public sealed class ReadHoldsTests
{
    private static readonly GetRequest[] s_read = [new() { Key = ByteString.CopyFromUtf8("held") }];

    private readonly FakeTimeProvider _time = new();
    private readonly ReadHolds _holds;

    public ReadHoldsTests() => _holds = new ReadHolds(_time, ClusterTiming.Local);

    [Fact(Timeout = 60_000)]
    public async Task A_write_waits_until_every_reader_of_its_item_has_released_it()
    {
        _holds.Take(reader: 1, s_read);
        _holds.Take(reader: 2, s_read);
        Task write = WriteAsync("held");
        Assert.True(WriteAsync("other").IsCompletedSuccessfully);

        _holds.Release(reader: 1, s_read);
        Assert.True(_holds.IsAny);
        Assert.False(write.IsCompleted);

        _holds.Release(reader: 2, s_read);
        await write.WaitAsync(TestContext.Current.CancellationToken);
        Assert.False(_holds.IsAny);
    }

    [Fact(Timeout = 60_000)]
    public async Task Readers_that_come_later_or_never_release_do_not_extend_the_wait()
    {
        _holds.Take(reader: 1, s_read);
        Task write = WriteAsync("held");
        _time.Advance(ReadHolds.ReadHoldDuration / 2);
        _holds.Take(reader: 2, s_read);
        Assert.False(write.IsCompleted);

        _time.Advance(ReadHolds.ReadHoldDuration / 2);

        await write.WaitAsync(TestContext.Current.CancellationToken);
        Assert.True(WriteAsync("held").IsCompletedSuccessfully);
        Assert.False(_holds.IsAny);
    }

    private Task WriteAsync(string key) => _holds.WaitAsync(
        [new WriteRequest { Key = ByteString.CopyFromUtf8(key) }], TestContext.Current.CancellationToken);
}
