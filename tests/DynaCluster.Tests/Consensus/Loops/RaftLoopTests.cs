using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Tests.Consensus.Links;
using DynaCluster.Tests.Consensus.Logs;

namespace DynaCluster.Tests.Consensus.Loops;

public sealed class RaftLoopTests
{
    private readonly RaftLoop _loop;

    public RaftLoopTests()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has loops.");
        _loop = new RaftLoop();
    }

    [Fact]
    public async Task A_waiter_continues_on_the_loop_of_its_signal()
        => Assert.True(await RunAsync(_loop.Links, static () => RaftLoop.IsCurrent));

    [Fact]
    public async Task A_delayed_action_wakes_an_idle_loop_and_is_not_early()
    {
        TaskCompletionSource<long> called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        (TimeProvider time, TimeSpan delay) = (TimeProvider.System, TimeSpan.FromMilliseconds(20));
        long begun = time.GetTimestamp();
        _loop.CallAfter(delay, () => called.SetResult(time.GetTimestamp()));
        Assert.True(time.GetElapsedTime(begun, await Phase.InAsync("call", called.Task)) >= delay);
    }

    [Fact]
    public async Task HazardL9_While_a_task_blocks_the_links_get_another_thread_and_the_groups_use_the_pool()
    {
        using ManualResetEventSlim stall = new();
        Task<bool> blocked = RunAsync(_loop.Links, () => stall.Wait(TimeSpan.FromMinutes(2)));
        Assert.True(await RunAsync(_loop.Links, static () => RaftLoop.IsCurrent));
        Assert.False(await RunAsync(_loop.Groups, static () => RaftLoop.IsCurrent));
        Assert.True(_loop.Watchdog.Replacements > 0 && _loop.Watchdog.LongestRound.TotalMilliseconds >= 20);
        stall.Set();
        Assert.True(await blocked);
    }

    /// <summary>It takes several entries, because a loop that is behind sends small ones to the pool too.</summary>
    [Fact]
    public async Task HazardL9_A_large_entry_is_not_applied_on_the_loop()
    {
        List<bool> wasOnLoop = [];
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(usesLoops: true);
        long term = await bed.LeadAsync();
        bed.State.Applying = () => wasOnLoop.Add(RaftLoop.IsCurrent);
        for (long last = 0; last < 10; last++)
        {
            await bed.AppliedAsync(await bed.AppendAsync(term, count: 1, Limits.LoopWorkBytesMax + 1, after: last));
        }

        Assert.Equal(Enumerable.Repeat(false, 10), wasOnLoop);
    }

    [Fact]
    public async Task HazardL10_The_backlog_of_the_groups_moves_to_the_thread_pool()
        => Assert.False(await await RunAsync(_loop.Links, () =>
        {
            Task<bool> waiting = RunAsync(_loop.Groups, static () => RaftLoop.IsCurrent);
            Thread.Sleep(2 * RaftLoop.BacklogDurationMax); // makes the loop fall behind
            return waiting;
        }));

    [Fact]
    public async Task HazardL10_A_task_whose_signal_is_always_set_gives_the_others_their_turn()
    {
        static async Task WaitAsync(AsyncSignal signal) => await signal.WaitAsync();
        AsyncSignal busy = new() { Scheduler = _loop.Links };
        busy.Set();
        bool hasKeptThread = await RunAsync(_loop.Links, () => WaitAsync(busy).IsCompleted);
        Assert.False(hasKeptThread && _loop.Watchdog.Replacements == 0);
    }

    private static Task<T> RunAsync<T>(SignalScheduler scheduler, Func<T> work)
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        AsyncSignal signal = new() { Scheduler = scheduler };
        async Task WorkAsync()
        {
            await signal.WaitAsync();
            result.SetResult(work());
        }

        _ = WorkAsync();
        signal.Set();
        return Phase.InAsync("work", result.Task);
    }
}
