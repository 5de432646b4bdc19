using System.Threading.Channels;
using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Caching;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Routing.Caching;

/// <summary>A cache in front of one group, whose responses the tests write.</summary>
public sealed class CachingChannelTests : IPartitionChannel, IAsyncDisposable
{
    private const int CacheBytes = 1024 * 1024;

    private readonly WatchedTime _time = new();
    private readonly Channel<(WatchRequest Request, TaskCompletionSource<IGroupAnswer> Response)> _watches =
        Channel.CreateUnbounded<(WatchRequest, TaskCompletionSource<IGroupAnswer>)>();

    private readonly List<long> _leastIndexes = [];
    private readonly CachingChannel _cache;
    private Func<Task<IGroupAnswer>> _read = static () => Task.FromResult<IGroupAnswer>(Item("old"));
    private (WatchRequest Request, TaskCompletionSource<IGroupAnswer> Response) _watch;
    private bool _isAlone;

    public CachingChannelTests() => _cache = new(this, new CacheSettings(CacheBytes, _time, static fault => throw fault)
    {
        CountGroups = static () => 1,
        IsAlone = _ => _isAlone,
        Seed = 1,
    });

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task HazardD02_A_change_invalidates_only_its_own_key_and_the_next_fill_must_show_it()
    {
        await StartAsync();
        Assert.Equal((false, false, true), (await IsHitAsync(1), await IsHitAsync(2), await IsHitAsync(1)));
        await RespondAsync(new() { Through = 12, Tags = { ChangeTags.OfKey(Get(1).Key.Span) } });
        Assert.Equal((false, true, true), (await IsHitAsync(1), await IsHitAsync(2), await IsHitAsync(1)));
        await RespondAsync(new() { Through = 20, Reset = true });
        Assert.False(await IsHitAsync(2));
        Assert.Equal([0, 10, 10, 12, 20], _leastIndexes);
        Assert.Equal((3, 4, 1), (_cache.Hits, _cache.Misses, _cache.Bypasses));
    }

    [Fact]
    public async Task HazardD01_D03_D16_Reads_share_a_fill_unless_it_began_before_their_write()
    {
        await StartAsync();
        TaskCompletionSource<IGroupAnswer> slow = new();
        _read = () => slow.Task;
        Task<GetResponse>[] waiting =
            [.. Enumerable.Range(0, 100).Select(_ => _cache.AskAsync(Get(1), Token).AsTask())];
        await _cache.SendAsync(new WriteRequest { Target = Get(1).Target, Key = Get(1).Key }, Token);
        _read = static () => Task.FromResult<IGroupAnswer>(Item("new"));
        Assert.Equal("new", (await _cache.AskAsync(Get(1), Token)).Item.ToStringUtf8());
        slow.SetResult(Item("old"));
        Assert.Equal(99, (await Task.WhenAll(waiting)).Count(static one => one.IsCached));
        Assert.Equal("new", (await _cache.AskAsync(Get(1), Token)).Item.ToStringUtf8());
        Assert.Equal([0, 10, 50], _leastIndexes);
    }

    [Fact]
    public async Task HazardD09_D11_A_watch_never_lowers_the_mark_of_a_write_even_from_before_the_first_read()
    {
        await _cache.SendAsync(new WriteRequest { Target = Get(1).Target, Key = Get(1).Key }, Token);
        await StartAsync();
        await RespondAsync(new() { Through = 11, Tags = { ChangeTags.OfKey(Get(1).Key.Span) } });
        Assert.False(await IsHitAsync(1));
        Assert.Equal(50, _leastIndexes[^1]);
    }

    [Fact]
    public async Task HazardD07_A_lease_counts_from_when_its_watch_was_sent()
    {
        await StartAsync();
        await IsHitAsync(1);
        _time.Advance(TimeSpan.FromMilliseconds(800));
        await RespondAsync(new() { Through = 10 });
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.False(await IsHitAsync(1));
        Assert.Equal(2, _cache.Bypasses);
    }

    [Fact]
    public async Task HazardD08_A_reader_on_another_thread_never_has_a_new_lease_with_old_marks()
    {
        await StartAsync();
        await IsHitAsync(1);
        _time.Advance(TimeSpan.FromMilliseconds(890));
        await RespondAsync(new() { Through = 10 }); // the lease has ended by the time of the next watch
        WatchResponse changes = new() { Through = 11 };
        changes.Tags.Add([.. Enumerable.Repeat(0u, 2_000_000), ChangeTags.OfKey(Get(1).Key.Span)]);
        Task applied = Task.Factory.StartNew(
            () => _watch.Response.SetResult(changes), Token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        for (long misses = _cache.Misses; _cache.Misses == misses;)
        {
            Assert.False(await IsHitAsync(1));
        }

        await applied;
    }

    [Fact]
    public async Task HazardD13_Another_range_epoch_bypasses_the_cache_until_its_own_watch_has_begun_anew()
    {
        await StartAsync();
        GetRequest split = Get(1);
        split.Target.RangeEpoch = 2;
        await _cache.SendAsync(split, Token);
        await RespondAsync(new() { Through = 10 });
        Assert.Equal((2, 2ul, 0), (_cache.Bypasses, _watch.Request.RangeEpoch, _watch.Request.After));
    }

    [Fact]
    public async Task Strong_reads_errors_large_responses_and_the_GSI_of_a_single_node_are_not_cached()
    {
        await StartAsync();
        RangeRequest index = new() { Target = Get(1).Target, Index = GlobalIndexSchema.FirstId, Low = Get(1).Key };
        (IGroupRequest, IGroupAnswer)[] reads =
        [
            (new GetRequest(Get(1)) { Consistent = true }, Item("a")), (index, new RangeResponse()),
            (Get(2), new GetResponse { Error = new() }), (Get(3), Item(new string('x', CacheBytes / 256))),
        ];
        _isAlone = true;
        foreach ((IGroupRequest request, IGroupAnswer response) in reads.Concat(reads))
        {
            _read = () => Task.FromResult(response);
            await _cache.SendAsync(request, Token);
        }

        Assert.Equal((0, 9), (_cache.Hits, _leastIndexes.Count));
    }

    [Fact]
    public async Task A_long_scan_keeps_the_size_and_the_hot_items()
    {
        await StartAsync();
        for (int key = 0; key < 50_000; key++)
        {
            await IsHitAsync(key < 400 ? key % 200 : key);
            Assert.InRange(_cache.Bytes, 1, CacheBytes * 15 / 16);
        }

        for (int key = 0; key < 200; key++)
        {
            Assert.True(await IsHitAsync(key));
        }

        Assert.InRange(_cache.Bytes, CacheBytes * 0.9, CacheBytes);
    }

    [Fact]
    public async Task An_entry_expires_and_a_group_without_reads_is_not_watched()
    {
        await StartAsync();
        await IsHitAsync(1);
        TimeSpan step = TimeSpan.FromMilliseconds(400);
        for (TimeSpan age = default; age < CachingChannel.CacheEntryAgeMax; age += step)
        {
            await IsHitAsync(2);
            _time.Advance(step - GroupWatch.CacheWatchPause);
            await RespondAsync(new() { Through = 10 });
        }

        Assert.Equal((false, 1), (await IsHitAsync(1), _cache.Bypasses));
        await RespondAsync(new() { Through = 10 });
        _time.Advance(2 * GroupWatch.CacheWatchIdle);
        for (int turn = 0; turn < 20; turn++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, Token);
            _time.Advance(Limits.CacheLagMax);
        }

        Assert.Equal(0, _watches.Reader.Count);
    }

    public ValueTask DisposeAsync() => _cache.DisposeAsync();

    async ValueTask<IGroupAnswer> IPartitionChannel.SendAsync(IGroupRequest request, CancellationToken token)
    {
        if (request is WatchRequest watch)
        {
            TaskCompletionSource<IGroupAnswer> response = new();
            _watches.Writer.TryWrite((watch, response));
            return await response.Task.WaitAsync(token);
        }

        _leastIndexes.AddRange(request is IReplicaRead read ? [read.LeastIndex] : []);
        return request is WriteRequest ? new WriteResponse { AppliedIndex = 50 } : await _read();
    }

    private static GetResponse Item(string text) => new() { Found = true, Item = ByteString.CopyFromUtf8(text) };

    private static GetRequest Get(int key) => new()
    {
        Target = new Target { Group = 1, Table = 5, RangeEpoch = 1 },
        Key = ByteString.CopyFrom([.. KeyCodec.HashEdge(5, (ulong)key), 0, 1]),
    };

    private async Task<bool> IsHitAsync(int key) => (await _cache.AskAsync(Get(key), Token)).IsCached;

    /// <summary>The first read bypasses the cache, and starts the watch.</summary>
    private async Task StartAsync()
    {
        await IsHitAsync(0);
        _watch = await _watches.Reader.ReadAsync(Token);
        await RespondAsync(new() { Through = 10, Reset = true });
    }

    /// <summary>Completes when the next watch has been sent, and so this response has been applied.</summary>
    private async Task RespondAsync(WatchResponse response)
    {
        Task pausing = _time.NextTimer();
        _watch.Response.SetResult(response);
        await pausing;
        _time.Advance(GroupWatch.CacheWatchPause);
        _watch = await _watches.Reader.ReadAsync(Token);
    }

    /// <summary>Tells a test when the watch has begun its pause.</summary>
    private sealed class WatchedTime : FakeTimeProvider
    {
        private TaskCompletionSource _created = new();

        public Task NextTimer() => (_created = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            _created.TrySetResult();
            return timer;
        }
    }
}
