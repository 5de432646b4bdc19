namespace DynaCluster.Model.Flows;

/// <summary>
/// Task helpers that stay on the synchronization context. WaitAsync, WhenAll and WhenAny over a source that completes
/// asynchronously continue on the thread pool even under a context, where the simulator cannot see them; so does
/// CancelAsync. Production has no context, so there the helpers cost nothing.
/// </summary>
public static class ContextTasks
{
    /// <summary>The same outcome, completed in the current context: for the task that is given out, before anything is
    /// combined with it.</summary>
    public static Task<T> OnContext<T>(this Task<T> task)
        => SynchronizationContext.Current is null || task.IsCompleted ? task : AwaitAsync(task);

    /// <inheritdoc cref="OnContext{T}"/>
    public static Task OnContext(this Task task)
        => SynchronizationContext.Current is null || task.IsCompleted ? task : AwaitAsync(task);

    /// <summary>Cancels, and completes when the callbacks have run.</summary>
    public static Task CancelOnContextAsync(this CancellationTokenSource source)
    {
        if (SynchronizationContext.Current is null)
        {
            return source.CancelAsync();
        }

        source.Cancel();
        return Task.CompletedTask;
    }

    /// <summary>Whether the task ends within the duration, with any outcome. No timer outlives the wait.</summary>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan duration, TimeProvider time)
    {
        using CancellationTokenSource timer = new();
        Task first = await Task.WhenAny(task, Task.Delay(duration, time, timer.Token));
        timer.Cancel();
        return first == task;
    }

    private static async Task<T> AwaitAsync<T>(Task<T> task) => await task;

    private static async Task AwaitAsync(Task task) => await task;
}
