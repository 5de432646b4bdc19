using DynaCluster.Model;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Tests.Storage.Disks;

public sealed class ReadPoolTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly ManualResetEventSlim _disk = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _disk.Dispose();

    [Fact]
    public async Task A_table_whose_reads_hang_leaves_threads_for_another_table_and_fills_only_its_own_queue()
    {
        ReadPool pool = new(threadsMax: 4);
        Task<bool>[] hanging = [.. Enumerable.Range(0, ReadPool.DiskReadsWaitingMax + 3).Select(_ => Hang(pool))];
        Assert.Equal("read", await pool.RunAsync(2, static () => "read").WaitAsync(s_patience, Token));
        Assert.Equal((true, false), (pool.IsFull(1), pool.IsFull(2)));
        _disk.Set();
        Assert.All(await Task.WhenAll(hanging).WaitAsync(s_patience, Token), Assert.True);
        Assert.Equal(0, pool.Waiting);
    }

    [Fact]
    public async Task Tables_take_turns()
    {
        ReadPool pool = new(threadsMax: 1);
        Task first = Hang(pool);
        List<uint> order = [];
        Task<int>[] reads = [.. ((uint[])[2, 2, 2, 3, 3, 4]).Select(table => pool.RunAsync(table, () =>
        {
            order.Add(table);
            return 0;
        }))];
        _disk.Set();
        await Task.WhenAll([first, .. reads]).WaitAsync(s_patience, Token);
        Assert.Equal([2, 3, 4, 2, 3, 2], order);
    }

    [Fact]
    public async Task Large_reads_of_a_table_wait_for_each_other_but_delay_no_small_read_and_no_other_table()
    {
        ReadPool pool = new(threadsMax: 16, largeReadsMax: 3);
        using CountdownEvent arrived = new(6);
        using SemaphoreSlim admitted = new(0);
        Task<bool>[] large = [.. Enumerable.Range(0, arrived.InitialCount).Select(_ => pool.RunAsync<bool>(1, () =>
        {
            arrived.Signal();
            ReadPool.NoteResultSize(Limits.PageBytesMax);
            ReadPool.NoteResultSize(Limits.PageBytesMax);
            admitted.Release();
            _disk.Wait(s_patience, Token);
            throw new IOException();
        }))];
        Assert.True(arrived.Wait(s_patience, Token));
        Assert.True(await admitted.WaitAsync(s_patience, Token) && await admitted.WaitAsync(s_patience, Token));
        foreach ((uint table, int bytes) in ((uint, int)[])[(1, 1024), (2, Limits.PageBytesMax)])
        {
            Assert.Equal(0, await pool.RunAsync(table, () =>
            {
                ReadPool.NoteResultSize(bytes);
                return admitted.CurrentCount;
            }).WaitAsync(s_patience, Token));
        }

        _disk.Set();
        await Assert.ThrowsAsync<IOException>(() => Task.WhenAll(large).WaitAsync(s_patience, Token));
        Assert.Equal(4, admitted.CurrentCount);
    }

    [Fact]
    public async Task A_failed_read_fails_only_its_caller()
    {
        ReadPool pool = new(threadsMax: 1);
        await Assert.ThrowsAsync<IOException>(() => pool.RunAsync<int>(1, static () => throw new IOException()));
        Assert.Equal(7, await pool.RunAsync(1, static () => 7).WaitAsync(s_patience, Token));
    }

    [Fact]
    public async Task No_read_is_forgotten_while_threads_fall_asleep_and_are_woken()
    {
        ReadPool pool = new(threadsMax: 4);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async caller =>
        {
            for (int read = 0; read < 2000; read++)
            {
                Assert.Equal(read, await pool.RunAsync((uint)(caller % 2), () => read));
            }
        })).WaitAsync(s_patience, Token);
    }

    private Task<bool> Hang(ReadPool pool) => pool.RunAsync(1, () => _disk.Wait(s_patience, Token));
}
