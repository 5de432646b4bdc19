using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Routing.Links;

/// <summary>Requests to another node's groups over a real stream.</summary>
public sealed class PartitionLinkTests : IAsyncDisposable
{
    private const int MemoryBytes = 2 * 1024 * 1024;

    private static readonly Guid s_cluster = new("00000000-0000-0000-0000-0000000000c1");
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    private readonly ScriptedGroups _groups = new();
    private readonly MemoryBudget _memory = new(MemoryBytes, TimeProvider.System);
    private readonly NodeLinks _links = new(s_cluster, 1, TimeProvider.System, NullLogger.Instance)
    {
        HasLeaderAsync = static (_, _) => Task.FromResult(false),
    };
    private readonly CancellationTokenSource _late = new(s_patience, TimeProvider.System);
    private ServedGroups? _served;

    public async ValueTask DisposeAsync()
    {
        await _links.DisposeAsync();
        if (_served is not null)
        {
            await _served.DisposeAsync();
        }

        _late.Dispose();
    }

    [Fact]
    public async Task An_answer_above_the_message_limit_arrives_whole_and_fails_no_other_call()
    {
        byte[] item = new byte[Limits.PartitionMessageBytesMax + 12_345];
        new Random(1).NextBytes(item);
        TaskCompletionSource<WriteResponse> delayed = new();
        _groups.OnWrite = (request, _) => request.Key.IsEmpty
            ? delayed.Task
            : Task.FromResult(new WriteResponse { Error = new() { Item = UnsafeByteOperations.UnsafeWrap(item) } });
        IPartitionChannel link = await ConnectAsync();
        Task<WriteResponse> other = link.AskAsync(new WriteRequest(), _late.Token).AsTask();
        WriteResponse large = await link.AskAsync(new WriteRequest { Key = ByteString.CopyFrom(1) }, _late.Token);
        delayed.SetResult(new WriteResponse());
        Assert.True(large.Error.Item.Span.SequenceEqual(item));
        Assert.Null((await other).Error);
    }

    [Fact]
    public async Task A_request_above_the_message_limit_is_rejected_and_fails_no_other_call()
    {
        TaskCompletionSource<WriteResponse> delayed = new();
        _groups.OnWrite = (_, _) => delayed.Task;
        IPartitionChannel link = await ConnectAsync();
        Task<WriteResponse> other = link.AskAsync(new WriteRequest(), _late.Token).AsTask();
        WriteResponse large = await link.AskAsync(
            new WriteRequest { Item = UnsafeByteOperations.UnsafeWrap(new byte[Limits.PartitionMessageBytesMax]) },
            _late.Token);
        delayed.SetResult(new WriteResponse());
        Assert.Equal((RequestFate.Refused, "ValidationException"), (large.Error.Fate, large.Error.Type));
        Assert.Null((await other).Error);
    }

    [Fact]
    public async Task A_read_is_answered_by_the_other_node()
    {
        _groups.OnGet = request => new GetResponse { Found = true, Item = request.Key };
        IPartitionChannel link = await ConnectAsync();
        GetResponse response = await link.AskAsync(
            new GetRequest { Key = ByteString.CopyFromUtf8("k") }, _late.Token);
        Assert.Equal("k", response.Item.ToStringUtf8());
    }

    [Fact]
    public async Task Every_kind_of_request_gets_its_own_kind_of_answer()
    {
        IPartitionChannel link = await ConnectAsync();
        await link.AskAsync(new WriteRequest(), _late.Token);
        await link.AskAsync(new SchemaRequest(), _late.Token);
        CatalogResponse catalog = await link.AskAsync(new CatalogRequest(), _late.Token);
        RangeResponse range = await link.AskAsync(new RangeRequest { Limit = 7 }, _late.Token);
        TableStatisticsResponse statistics = await link.AskAsync(
            new TableStatisticsRequest { Target = new Target { Table = 9 } }, _late.Token);
        Assert.Equal((7u, 9L, ""), (range.Count, statistics.ItemCount, catalog.ErrorType));
    }

    [Fact]
    public async Task Many_at_a_time_each_get_their_own_answer()
    {
        _groups.OnGet = request => new GetResponse { Item = request.Key };
        IPartitionChannel link = await ConnectAsync();
        GetResponse[] answers = await Task.WhenAll(Enumerable.Range(0, 2_000).Select(i => link.AskAsync(
            new GetRequest { Key = ByteString.CopyFrom(BitConverter.GetBytes(i)) }, _late.Token).AsTask()));
        Assert.Equal(Enumerable.Range(0, 2_000), answers.Select(answer => BitConverter.ToInt32(answer.Item.Span)));
    }

    [Fact]
    public async Task A_slow_request_does_not_hold_up_the_next()
    {
        TaskCompletionSource<WriteResponse> slow = new();
        _groups.OnWrite = (_, _) => slow.Task;
        IPartitionChannel link = await ConnectAsync();
        Task<WriteResponse> writing = link.AskAsync(new WriteRequest(), _late.Token).AsTask();
        await link.AskAsync(new GetRequest(), _late.Token);
        Assert.False(writing.IsCompleted);
        slow.SetResult(new WriteResponse());
        await writing;
    }

    [Fact]
    public async Task A_large_write_for_which_the_node_has_no_memory_is_not_applied_and_a_small_one_is()
    {
        int writes = 0;
        _groups.OnWrite = (_, _) =>
        {
            writes++;
            return Task.FromResult(new WriteResponse());
        };
        _memory.Take(MemoryBytes);
        IPartitionChannel link = await ConnectAsync();
        WriteResponse refused = await link.AskAsync(LargeWrite(), _late.Token);
        Assert.Equal(
            (RequestFate.NotApplied, PartitionClient.BusyType, 0), (refused.Error.Fate, refused.Error.Type, writes));
        Assert.Null((await link.AskAsync(new WriteRequest(), _late.Token)).Error);
        _memory.Return(MemoryBytes);
        Assert.Null((await link.AskAsync(LargeWrite(), _late.Token)).Error);
        SpinWait.SpinUntil(() => _memory.Taken == 0, s_patience); // it is returned after the response is queued
        Assert.Equal((2, 0), (writes, _memory.Taken));
    }

    [Fact]
    public async Task A_large_item_that_was_read_is_not_sent_when_there_is_no_memory_for_it_and_that_of_a_write_is()
    {
        ByteString item = ByteString.CopyFrom(new byte[400_000]);
        _groups.OnGet = _ => new GetResponse { Found = true, Item = item };
        _groups.OnWrite = (_, _) => Task.FromResult(new WriteResponse { Attributes = item });
        _memory.Take(MemoryBytes);
        IPartitionChannel link = await ConnectAsync();
        GetResponse refused = await link.AskAsync(new GetRequest(), _late.Token);
        Assert.Equal((RequestFate.NotApplied, 0), (refused.Error.Fate, refused.Item.Length));
        Assert.Equal(item, (await link.AskAsync(new WriteRequest(), _late.Token)).Attributes);
        _memory.Return(MemoryBytes);
        Assert.Equal(item, (await link.AskAsync(new GetRequest(), _late.Token)).Item);
    }

    [Fact]
    public async Task A_page_for_which_the_node_has_no_memory_is_throttled_instead_of_retried()
    {
        _groups.Page = ByteString.CopyFrom(new byte[400_000]);
        _memory.Take(MemoryBytes);
        IPartitionChannel link = await ConnectAsync();
        RangeRequest page = new() { Target = new() { Table = 7 } };
        RequestError error = (await link.AskAsync(page, _late.Token)).Error;
        Assert.Equal(RequestFate.Refused, error.Fate);
        Assert.Equal(new Throttle(ThrottleCause.Overload, Table: 7), PartitionClient.ThrottleOf(error));
    }

    [Fact]
    public async Task Hazard16_A_write_that_was_sent_and_not_answered_is_unknown()
    {
        TaskCompletionSource arrived = new();
        _groups.OnWrite = async (_, token) =>
        {
            arrived.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token);
            return new WriteResponse();
        };
        IPartitionChannel link = await ConnectAsync();
        Task<WriteResponse> writing = link.AskAsync(new WriteRequest(), _late.Token).AsTask();
        await arrived.Task.WaitAsync(_late.Token);
        await _served!.DisposeAsync(); // opened by ConnectAsync
        Assert.Equal(RequestFate.Unknown, (await writing).Error.Fate);
    }

    [Fact]
    public async Task A_draining_node_completes_the_writes_in_progress_and_gets_no_new_ones()
    {
        TaskCompletionSource arrived = new();
        TaskCompletionSource<WriteResponse> delayed = new();
        _groups.OnWrite = (request, token) => request.Key.IsEmpty && arrived.TrySetResult()
            ? delayed.Task.WaitAsync(token)
            : Task.FromResult(new WriteResponse());
        IPartitionChannel link = await ConnectAsync();
        Task<WriteResponse> writing = link.AskAsync(new WriteRequest(), _late.Token).AsTask();
        await arrived.Task.WaitAsync(_late.Token);
        Task drain = _served!.Drain.RunAsync(new FakeTimeProvider()); // it cannot end by its timeout
        WriteResponse later;
        do
        {
            later = await link.AskAsync(new WriteRequest(), _late.Token); // until the link has been notified
        }
        while (later.Error is null);

        Assert.Equal((RequestFate.NotApplied, false), (later.Error.Fate, drain.IsCompleted));
        delayed.SetResult(new WriteResponse());
        Assert.Null((await writing).Error);
        await drain.WaitAsync(_late.Token);
    }

    [Fact]
    public async Task Hazard16_A_write_to_a_node_that_is_down_is_not_applied()
    {
        IPartitionChannel link = await ConnectAsync();
        await _served!.DisposeAsync(); // opened by ConnectAsync
        WriteResponse response;
        do
        {
            response = await link.AskAsync(new WriteRequest(), _late.Token); // until the link has noticed
        }
        while (response.Error is not { Fate: RequestFate.NotApplied });
    }

    [Fact]
    public async Task A_request_that_broke_there_is_unknown()
    {
        _groups.OnWrite = static (_, _) => throw new InvalidOperationException("a bug");
        IPartitionChannel link = await ConnectAsync();
        WriteResponse response = await link.AskAsync(new WriteRequest(), _late.Token);
        Assert.Equal(RequestFate.Unknown, response.Error.Fate);
    }

    [Fact]
    public async Task A_node_of_another_cluster_is_refused()
    {
        _served = await ServedGroups.OpenAsync(Guid.Empty, _groups);
        await _links.SetAsync(new Dictionary<ulong, string> { [2] = _served.Address });
        Assert.Equal(
            RequestFate.NotApplied, (await _links.Find(2)!.AskAsync(new WriteRequest(), _late.Token)).Error.Fate);
    }

    [Fact]
    public async Task A_node_that_comes_back_elsewhere_is_found_again()
    {
        await ConnectAsync();
        await using ServedGroups moved = await ServedGroups.OpenAsync(s_cluster, _groups);
        await _links.SetAsync(new Dictionary<ulong, string> { [2] = moved.Address });
        await _served!.DisposeAsync(); // opened by ConnectAsync
        Assert.Null((await _links.Find(2)!.AskAsync(new WriteRequest(), _late.Token)).Error);
    }

    [Fact]
    public async Task A_cancelled_caller_waits_no_longer()
    {
        _groups.OnWrite = static async (_, token) =>
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token);
            return new WriteResponse();
        };
        IPartitionChannel link = await ConnectAsync();
        using CancellationTokenSource impatient = new();
        ValueTask<WriteResponse> writing = link.AskAsync(new WriteRequest(), impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await writing);
    }

    private static WriteRequest LargeWrite() => new() { Item = ByteString.CopyFrom(new byte[400_000]) };

    private async Task<IPartitionChannel> ConnectAsync()
    {
        _served = await ServedGroups.OpenAsync(s_cluster, _groups, _memory);
        await _links.SetAsync(new Dictionary<ulong, string> { [2] = _served.Address });
        return _links.Find(2)!; // set above
    }
}
