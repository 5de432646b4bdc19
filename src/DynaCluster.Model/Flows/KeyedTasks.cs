namespace DynaCluster.Model.Flows;

/// <summary>
/// Runs at most one async task for each key. Tasks start in the order of the given keys and are cancelled and awaited
/// in the order in which they started, never in hash order, so that the simulator can replay a run. Not thread-safe:
/// one owner calls it, and awaits each call before the next. Disposal cancels and awaits all tasks.
/// </summary>
/// <param name="run">The task of a key. It is first called synchronously, by the method that starts the key.</param>
/// <param name="failed">Called for each exception of a task, except for the cancellation of its token.</param>
/// <param name="restart">With a policy, a task that ends or fails is run again until its key is stopped. With null, it
/// stays ended, and <paramref name="failed"/> normally stops the node.</param>
/// <param name="lifetime">Cancels all tasks at once, without waiting for the owner to stop them.</param>
public sealed class KeyedTasks<TKey>(
    Func<TKey, CancellationToken, Task> run, Action<TKey, Exception> failed, RestartPolicy? restart,
    CancellationToken lifetime = default) : IAsyncDisposable
    where TKey : notnull
{
    private readonly OrderedDictionary<TKey, (CancellationTokenSource Stop, Task Task)> _tasks = [];

    /// <summary>Starts a task for each key that has none, or whose task has ended. Other tasks continue.</summary>
    public void Start(IEnumerable<TKey> keys)
    {
        RemoveEnded();
        foreach (TKey key in keys)
        {
            if (!_tasks.ContainsKey(key))
            {
                CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(lifetime);
                _tasks.Add(key, (stop, RunAsync(key, stop.Token)));
            }
        }
    }

    /// <summary>Cancels the tasks of all matching keys, and only then awaits them, so that they end concurrently.
    /// </summary>
    public async Task StopAsync(Func<TKey, bool> matches)
    {
        (CancellationTokenSource Stop, Task Task)[] stopping =
            [.. _tasks.Where(one => matches(one.Key)).Select(static one => one.Value)];
        foreach ((CancellationTokenSource stop, _) in stopping)
        {
            await stop.CancelOnContextAsync();
        }

        foreach ((_, Task task) in stopping)
        {
            await task;
        }

        RemoveEnded();
    }

    /// <summary>Stops the tasks of all other keys, and then starts those of the wanted keys.</summary>
    public async Task SetAsync(IReadOnlyCollection<TKey> wanted)
    {
        HashSet<TKey> kept = [.. wanted];
        await StopAsync(key => !kept.Contains(key));
        Start(wanted);
    }

    public async ValueTask DisposeAsync() => await StopAsync(static _ => true);

    private void RemoveEnded()
    {
        // From the end, because a removal shifts the entries after it.
        for (int i = _tasks.Count - 1; i >= 0; i--)
        {
            if (_tasks.GetAt(i).Value is { Task.IsCompleted: true } ended)
            {
                ended.Stop.Dispose();
                _tasks.RemoveAt(i);
            }
        }
    }

    private async Task RunAsync(TKey key, CancellationToken token)
    {
        try
        {
            while (true)
            {
                try
                {
                    await run(key, token);
                }
                catch (Exception fault) when (fault is not OperationCanceledException || !token.IsCancellationRequested)
                {
                    failed(key, fault);
                }

                if (restart is null)
                {
                    return;
                }

                await Task.Delay(restart.Delay, restart.Time, token);
            }
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            // The task was stopped.
        }
    }
}

/// <summary>How long <see cref="KeyedTasks{TKey}"/> waits before it runs an ended task again.</summary>
public sealed record RestartPolicy(TimeSpan Delay, TimeProvider Time);
