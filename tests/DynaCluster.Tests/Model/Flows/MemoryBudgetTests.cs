using DynaCluster.Model.Flows;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Model.Flows;

/// <summary>Who gets memory, in which order, and who does not.</summary>
public sealed class MemoryBudgetTests
{
    private const int MiB = 1024 * 1024;
    private const int BytesMax = 100 * MiB;

    private readonly FakeTimeProvider _time = new();
    private readonly MemoryBudget _memory;

    public MemoryBudgetTests() => _memory = new MemoryBudget(BytesMax, _time);

    [Fact]
    public void What_does_not_fit_takes_nothing()
    {
        Assert.True(_memory.TryTake(60 * MiB));
        Assert.False(_memory.TryTake(60 * MiB));
        Assert.Equal(60 * MiB, _memory.Taken);
    }

    [Fact]
    public void More_than_all_is_given_to_one_alone()
    {
        Assert.True(_memory.TryTake(2 * BytesMax));
        Assert.False(_memory.TryTake(MiB));
    }

    [Fact]
    public void Small_requests_keep_no_large_one_out()
    {
        _memory.Take(MiB);
        Assert.True(_memory.TryTake(BytesMax));
    }

    [Fact]
    public async Task Who_gives_up_makes_room_for_the_next()
    {
        _memory.Take(50 * MiB);
        Task<bool> first = _memory.TakeInTurnAsync(90 * MiB).AsTask();
        _time.Advance(MemoryBudget.MemoryLineStall / 2);
        Task<bool> second = _memory.TakeInTurnAsync(40 * MiB).AsTask();
        _time.Advance(MemoryBudget.MemoryLineStall / 2);
        Assert.Equal((false, true), (await first, await second));
    }

    [Fact]
    public void Small_requests_find_room_beside_the_large_ones()
    {
        _memory.Take(BytesMax);
        Assert.Equal((false, true, false), (_memory.TryTake(MiB), _memory.TryTake(MiB / 8), _memory.IsUsedUp));
    }

    [Fact]
    public void Small_requests_have_an_end_too()
    {
        _memory.Take(BytesMax + (2 * BytesMax / MemoryBudget.SmallRequestMemoryShare));
        Assert.Equal((false, true), (_memory.TryTake(1), _memory.IsUsedUp));
    }

    [Fact]
    public async Task Who_waits_longest_comes_first_and_nobody_large_overtakes()
    {
        _memory.Take(BytesMax);
        Task<bool> first = _memory.TakeInTurnAsync(90 * MiB).AsTask();
        Task<bool> second = _memory.TakeInTurnAsync(20 * MiB).AsTask();
        _memory.Return(50 * MiB); // enough for the second alone
        Assert.Equal(50 * MiB, _memory.Taken);
        _memory.Return(50 * MiB);
        Assert.True(await first);
        Assert.False(second.IsCompleted);
        _memory.Return(90 * MiB);
        Assert.True(await second);
        Assert.Equal(20 * MiB, _memory.Taken);
    }

    [Fact]
    public async Task Nobody_waits_for_what_is_not_given_back()
    {
        _memory.Take(BytesMax);
        Task<bool> waiting = _memory.TakeInTurnAsync(MiB).AsTask();
        _time.Advance(MemoryBudget.MemoryLineStall);
        Assert.False(await waiting);
        _memory.Return(BytesMax);
        Assert.Equal(0, _memory.Taken);
    }

    [Fact]
    public async Task Nobody_waits_for_ever()
    {
        _memory.Take(BytesMax + MiB);
        Task<bool> waiting = _memory.TakeInTurnAsync(MiB).AsTask();
        TimeSpan waited = TimeSpan.Zero;
        while (!waiting.IsCompleted && waited < 2 * MemoryBudget.MemoryLineDuration)
        {
            _memory.Return(1); // others go on
            _time.Advance(MemoryBudget.MemoryLineStall);
            waited += MemoryBudget.MemoryLineStall;
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, TestContext.Current.CancellationToken);
        }

        Assert.False(await waiting);
        Assert.True(waited >= MemoryBudget.MemoryLineDuration);
    }

    [Fact]
    public async Task The_line_has_an_end()
    {
        _memory.Take(BytesMax);
        Task<bool>[] waiting =
            [.. Enumerable.Range(0, MemoryBudget.MemoryLineMax).Select(_ => _memory.TakeInTurnAsync(MiB).AsTask())];
        Assert.False(await _memory.TakeInTurnAsync(MiB));
        _time.Advance(MemoryBudget.MemoryLineStall);
        Assert.DoesNotContain(true, await Task.WhenAll(waiting));
    }
}
