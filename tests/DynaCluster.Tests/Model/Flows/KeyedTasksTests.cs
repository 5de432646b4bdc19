using DynaCluster.Model.Flows;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Tests.Model.Flows;

public sealed class KeyedTasksTests
{
    private static readonly TimeSpan s_delay = TimeSpan.FromMinutes(1);

    private readonly SimulatedWorld _world = new(1);
    private readonly List<string> _events = [];

    [Fact]
    public void Unwanted_tasks_end_before_new_ones_start() => _world.Run(async () =>
    {
        await using KeyedTasks<string> tasks = new(WaitAsync, NoteFailure, restart: null);
        await tasks.SetAsync(["b", "a"]);
        await tasks.SetAsync(["c", "a", "c"]);
        Assert.Equal(["start b", "start a", "cancel b", "end b", "start c"], _events);
    });

    [Fact]
    public void Disposal_cancels_all_tasks_in_start_order_and_then_awaits_them() => _world.Run(async () =>
    {
        KeyedTasks<string> tasks = new(WaitAsync, NoteFailure, restart: null);
        tasks.Start(["x", "c", "a"]);
        await tasks.StopAsync(static key => key == "x");
        tasks.Start(["b"]);
        _events.Clear();
        await tasks.DisposeAsync();
        Assert.Equal(["cancel c", "cancel a", "cancel b"], _events[..3]);
        Assert.Equal(["end a", "end b", "end c"], _events[3..].Order());
    });

    [Fact]
    public void The_lifetime_token_cancels_tasks_without_a_call_of_the_owner() => _world.Run(async () =>
    {
        using CancellationTokenSource lifetime = new();
        await using KeyedTasks<string> tasks = new(WaitAsync, NoteFailure, new(s_delay, _world.Time), lifetime.Token);
        tasks.Start(["a"]);
        await lifetime.CancelOnContextAsync();
        await Task.Delay(3 * s_delay, _world.Time); // virtual: spans several restart delays
        Assert.Equal(["start a", "cancel a", "end a"], _events);
    });

    [Fact]
    public void With_a_restart_policy_a_failed_task_runs_again_after_each_delay() => _world.Run(async () =>
    {
        await using KeyedTasks<string> tasks =
            new(static (_, _) => throw new IOException(), NoteFailure, new(s_delay, _world.Time));
        tasks.Start(["a"]);
        await Task.Delay(2.5 * s_delay, _world.Time); // virtual: spans several restart delays
        Assert.Equal(["fail a", "fail a", "fail a"], _events);
    });

    [Fact]
    public void Without_a_restart_policy_a_failed_task_runs_again_only_on_request() => _world.Run(async () =>
    {
        await using KeyedTasks<string> tasks = new(static (_, _) => throw new IOException(), NoteFailure, null);
        tasks.Start(["a"]);
        await Task.Delay(3 * s_delay, _world.Time); // virtual: spans several restart delays
        Assert.Equal(["fail a"], _events);
        tasks.Start(["a"]);
        Assert.Equal(["fail a", "fail a"], _events);
    });

    [Fact]
    public void The_cancellation_of_another_token_is_a_failure() => _world.Run(async () =>
    {
        await using KeyedTasks<string> tasks =
            new(static (_, _) => throw new OperationCanceledException(), NoteFailure, restart: null);
        tasks.Start(["a"]);
        Assert.Equal(["fail a"], _events);
    });

    private void NoteFailure(string key, Exception fault) => _events.Add("fail " + key);

    /// <summary>Waits for its cancellation, and then takes a second to end.</summary>
    private async Task WaitAsync(string key, CancellationToken token)
    {
        _events.Add("start " + key);
        token.Register(() => _events.Add("cancel " + key));
        try
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, _world.Time, token);
        }
        finally
        {
            await Task.Delay(TimeSpan.FromSeconds(1), _world.Time, CancellationToken.None);
            _events.Add("end " + key);
        }
    }
}
