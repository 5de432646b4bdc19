using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Time;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Storage.Partitions;

/// <summary>
/// Flushes the states of a node's groups in the background, a few at a time, in this priority: a requested flush or
/// one that frees many deleted keys, the oldest state past the age limit, then the largest if a size limit is reached.
/// The owner starts the flusher; disposing stops and awaits it.
/// </summary>
public sealed class Flusher : IAsyncDisposable
{
    private readonly FlushLimits _limits;
    private readonly FreeSpace _space;
    private readonly TimeProvider _time;
    private readonly TaskScheduler _scheduler;
    private readonly Action<Exception> _failed;
    private readonly Lock _statesLock = new();
    private readonly List<PartitionState> _states = [];
    private readonly List<PartitionState> _flushing = [];
    private TaskCompletionSource _signal = NewSignal();
    private ITimer? _timer;
    private Task _loop = Task.CompletedTask;
    private volatile bool _stopping;

    /// <param name="scheduler">Runs the flushes, which block. Production uses the default scheduler, and the simulator
    /// uses its own.</param>
    /// <param name="failed">Called when a flush fails for another reason than damage or a full disk. The process must
    /// exit, because the disk may have lost writes.</param>
    public Flusher(
        FlushLimits limits, FreeSpace space, TimeProvider time, TaskScheduler scheduler, Action<Exception> failed)
    {
        _limits = limits;
        _space = space;
        _time = time;
        _scheduler = scheduler;
        _failed = failed;
    }

    public void Add(PartitionState state)
    {
        lock (_statesLock)
        {
            Invariant.That(!_states.Contains(state));
            _states.Add(state);
        }

        state.OnFlushRequest = Wake;
    }

    /// <summary>
    /// Stops choosing this state for flushes. A flush may still be running or about to start; the state's own lock
    /// orders it with the state's disposal.
    /// </summary>
    public void Remove(PartitionState state)
    {
        state.OnFlushRequest = null;
        lock (_statesLock)
        {
            _states.Remove(state);
        }
    }

    public void Start()
    {
        Invariant.That(_timer is null);
        _timer = _time.CreateTimer(_ => Wake(), null, _time.AlignPause(_limits.Interval), _limits.Interval);
        _loop = Task.WhenAll(Enumerable.Range(0, _limits.Threads).Select(_ => RunAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        _stopping = true;
        _timer?.Dispose();
        Wake();
        PartitionState? any;
        lock (_statesLock)
        {
            any = _flushing.FirstOrDefault(); // all states share one pace
        }

        using IDisposable? hurry = any?.HurryFlushes();
        await _loop;
    }

    /// <summary>The state to flush now, or null.</summary>
    internal PartitionState? ChooseVictim()
    {
        lock (_statesLock)
        {
            long total = 0;
            PartitionState? largest = null;
            PartitionState? oldest = null;
            foreach (PartitionState state in _states.Where(one => !one.HasStopped && !_flushing.Contains(one)))
            {
                if (state.FlushRequested || (state.HasManyDeletions && state.UnflushedAge >= _limits.DeletionAgeMax))
                {
                    return state;
                }

                long bytes = state.UnflushedBytes;
                total += bytes;
                largest = largest is null || bytes > largest.UnflushedBytes ? state : largest;
                oldest = oldest is null || state.UnflushedAge > oldest.UnflushedAge ? state : oldest;
            }

            if (oldest?.UnflushedAge >= (_space.IsNearlyFull ? _limits.ScarceAgeMax : _limits.AgeMax))
            {
                return oldest;
            }

            bool isOverLimit = total >= _limits.TotalBytesMax || largest?.UnflushedBytes >= _limits.GroupBytesMax;
            return isOverLimit ? largest : null;
        }
    }

    private PartitionState? TakeVictim()
    {
        lock (_statesLock)
        {
            if (_stopping || ChooseVictim() is not { } victim)
            {
                return null;
            }

            _flushing.Add(victim);
            return victim;
        }
    }

    private async Task RunAsync()
    {
        try
        {
            // The signal is read first, so a loop that misses the stop holds the signal that the stop completes.
            for (TaskCompletionSource signal = _signal; !_stopping; signal = Volatile.Read(ref _signal))
            {
                if (TakeVictim() is { } victim)
                {
                    await Task.Factory.StartNew(
                        victim.FlushSlowly, CancellationToken.None, TaskCreationOptions.LongRunning, _scheduler);
                    lock (_statesLock)
                    {
                        _flushing.Remove(victim);
                    }

                    continue;
                }

                await signal.Task;
                Interlocked.CompareExchange(ref _signal, NewSignal(), signal);
            }
        }
        catch (Exception failure)
        {
            _failed(failure);
            throw;
        }
    }

    private void Wake() => Volatile.Read(ref _signal).TrySetResult();

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
