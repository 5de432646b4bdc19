using DynaCluster.Model.Flows;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Driving;

/// <summary>
/// Runs this node's share of all imports, backups, restores and exports. The catalog says what is to be done and by
/// which node, so a crash loses only the work since the last progress note. No failure of a task stops the node.
/// </summary>
public sealed class JobDriver(JobContext context, IReadOnlyList<JobTaskSource> sources) : BackgroundTask(context.Failed)
{
    private const int HeavyTasksMax = 4;
    private const int HeavyTasksPerJobMax = 2;

    /// <summary>The longest pause between retries, in ticks.</summary>
    private const int PauseTicksMax = 15;

    /// <summary>A task whose progress does not change for this many ticks is stalled.</summary>
    private const int StallTicks = 10;

    private readonly SortedDictionary<string, Running> _running = new(StringComparer.Ordinal);

    /// <summary>The progress of each task that reports it, and when this node first saw that value.</summary>
    private Dictionary<string, (long? Progress, long Since)> _seen = [];

    protected override async Task ActAsync()
    {
        try
        {
            while (true)
            {
                await Task.Yield(); // neither the starter nor the catalog's apply loop waits for tasks
                Task replaced = context.Catalog.Replaced;
                await ReconcileAsync(context.Catalog.Current);

                // A canceled timer would continue on the thread pool, which the simulator cannot replay.
                await context.WaitAsync(replaced, context.Settings.Tick, CancellationToken.None).WaitAsync(Stopping);
            }
        }
        finally
        {
            await Task.WhenAll(_running.Values.Select(static running => running.StopAsync()));
        }
    }

    private async Task ReconcileAsync(CatalogSnapshot catalog)
    {
        JobTask[] all = [.. sources.SelectMany(source => source(catalog))];
        long now = context.Time.GetTimestamp();
        _seen = all.Where(static task => task.Progress is not null).ToDictionary(
            static task => task.Name,
            task => _seen.GetValueOrDefault(task.Name) is var seen && seen.Progress == task.Progress
                ? seen
                : (task.Progress, now));
        JobTask[] mine = [.. all.Where(task => IsMine(task, catalog))];
        HashSet<string> names = [.. mine.Select(static task => task.Name)];
        foreach ((string name, Running running) in _running.Where(one => !names.Contains(one.Key)).ToArray())
        {
            await running.StopAsync();
            _running.Remove(name);
        }

        // Tasks that wait for a retry do not count, so jobs that keep failing cannot block all others.
        List<string> heavy = [.. _running.Values.Where(static running => !running.IsPaused)
            .Select(static running => running.Task.HeavyJob).OfType<string>()];
        foreach (JobTask task in mine)
        {
            if (_running.TryGetValue(task.Name, out Running? running))
            {
                running.Task = task; // a retry resumes from the latest progress
            }
            else if (TryTakeRoom(task, heavy))
            {
                running = _running[task.Name] = new Running(task);
                running.Completion = RunAsync(running);
            }

            if (running?.Retry is { } retry && TryTakeRoom(task, heavy))
            {
                (running.Retry, running.IsPaused) = (null, false);
                retry.SetResult();
            }
        }
    }

    /// <param name="heavy">The job of each heavy task that runs.</param>
    private static bool TryTakeRoom(JobTask task, List<string> heavy)
    {
        if (task.HeavyJob is not { } job)
        {
            return true;
        }

        if (heavy.Count >= HeavyTasksMax || heavy.Count(other => other == job) >= HeavyTasksPerJobMax)
        {
            return false;
        }

        heavy.Add(job);
        return true;
    }

    private bool IsMine(JobTask task, CatalogSnapshot catalog)
    {
        if (task.Owner == context.Node || !context.Cluster.Leads(0))
        {
            return task.Owner == context.Node;
        }

        RecoveryState state = catalog.Recovery;
        return task.Owner == 0 || (task.CanBeTakenOver && (context.IsDown(task.Owner) || IsStalled(task)
            || catalog.Nodes.GetValueOrDefault(task.Owner)?.State != NodeState.Active
            || (task.NeedsArchive && RecoveryFacts.ReportOf(state, task.Owner) is var report
                && (report?.ArchiveId != state.ArchiveId || report.Problem.Length > 0))));
    }

    /// <summary>A task that was taken over counts as stalled until it fails, because the progress is this node's own.
    /// </summary>
    private bool IsStalled(JobTask task) => _seen.TryGetValue(task.Name, out (long?, long Since) seen)
        && (_running.GetValueOrDefault(task.Name) is { IsPaused: false }
            || context.Time.GetElapsedTime(seen.Since) > StallTicks * context.Settings.Tick);

    /// <summary>Runs a task until it is stopped. After a success, the catalog normally no longer lists it.</summary>
    private async Task RunAsync(Running running)
    {
        CancellationToken token = running.Stop.Token;
        TimeSpan tick = context.Settings.Tick;
        Backoff backoff = new(context.NewRandom(), tick, PauseTicksMax * tick);
        try
        {
            await Task.Yield();
            string? logged = null;
            (Type? Type, int Count) repeated = default;
            for (int failures = 0; ; await PauseAsync(running, backoff.Next()))
            {
                JobTask task = running.Task;
                long begun = context.Time.GetTimestamp();
                if (await TryAsync(() => task.RunAsync(token), token) is not { } failure)
                {
                    continue;
                }

                if (context.Time.GetElapsedTime(begun) > PauseTicksMax * tick)
                {
                    backoff.Reset();
                }

                // One failure is normal during an election.
                if (++failures > 1 && failure.Message != logged)
                {
                    context.Log.JobDelayed(task.Name, logged = failure.Message);
                }

                repeated = (failure.GetType(), failure.GetType() == repeated.Type ? repeated.Count + 1 : 1);
                await TryAsync(() => task.OnFailureAsync(failure, repeated.Count, token), token);
            }
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            // The task was stopped.
        }
    }

    /// <summary>A heavy task gives up its place during the pause, and then waits for a new one.</summary>
    private async Task PauseAsync(Running running, TimeSpan pause)
    {
        running.IsPaused = running.Task.HeavyJob is not null;
        await context.DelayAsync(pause, running.Stop.Token);
        if (running.IsPaused)
        {
            TaskCompletionSource retry = new();
            running.Retry = retry;
            await retry.Task.WaitAsync(running.Stop.Token);
            await Task.Yield(); // the driver's loop does not wait for the task
        }
    }

    private static async Task<Exception?> TryAsync(Func<Task> work, CancellationToken token)
    {
        try
        {
            await work();
            return null;
        }
        catch (Exception failure)
        {
            token.ThrowIfCancellationRequested();
            return failure;
        }
    }

    private sealed class Running(JobTask task)
    {
        public CancellationTokenSource Stop { get; } = new();

        public JobTask Task { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = task;

        public bool IsPaused { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        /// <summary>Set while a heavy task waits for a place after its pause.</summary>
        public TaskCompletionSource? Retry { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public Task Completion { get; set; } = System.Threading.Tasks.Task.CompletedTask;

        public async Task StopAsync()
        {
            await Stop.CancelOnContextAsync();
            await Completion;
            Stop.Dispose();
        }
    }
}
