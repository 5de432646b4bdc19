namespace DynaCluster.Consensus.Loops;

/// <summary>
/// Gives a <see cref="RaftLoop"/> a new thread when a task blocks the current one, for example in a write stall (hazard
/// L9). The blocked thread finishes its task and ends. The watchdog's own thread sleeps while the loop is idle.
/// </summary>
public sealed class LoopWatchdog
{
    /// <summary>The time between checks. A task delays the others by at most twice this time.</summary>
    private static readonly TimeSpan s_stepDurationMax = TimeSpan.FromMilliseconds(25);

    private readonly object _gate = new();
    private readonly Action _replace;

    /// <summary>The timestamp of the running step, or 0. The thread that resets it owns the loop.</summary>
    private long _step;
    private long _lastStep;
    private long _replacements;
    private int _blockedThreads;
    private bool _isParked;
    private (long Minute, long Ticks, long TicksBefore) _longest;

    internal LoopWatchdog(Action replace)
    {
        _replace = replace;
        new Thread(Run) { IsBackground = true, Name = "raft watchdog" }.UnsafeStart();
    }

    public long Replacements => Volatile.Read(ref _replacements);

    /// <summary>The longest time for which the loop did not check its sockets, in this minute and the one before.
    /// </summary>
    public TimeSpan LongestRound => Time.GetElapsedTime(0, (MinuteOf(Time.GetTimestamp()) - _longest.Minute) switch
    {
        0 => Math.Max(_longest.Ticks, _longest.TicksBefore),
        1 => _longest.Ticks,
        _ => 0,
    });

    /// <summary>Whatever blocks one group's task may block those of the others too.</summary>
    internal bool HasBlockedThreads => Volatile.Read(ref _blockedThreads) > 0;

    private static TimeProvider Time => TimeProvider.System;

    internal void BeginStep(long now)
    {
        Volatile.Write(ref _lastStep, now);
        Interlocked.Exchange(ref _step, now);
        if (Volatile.Read(ref _isParked))
        {
            lock (_gate)
            {
                _isParked = false;
                Monitor.Pulse(_gate);
            }
        }
    }

    /// <returns>False if this thread was replaced.</returns>
    internal bool TryEndStep(long begun)
    {
        if (Interlocked.CompareExchange(ref _step, 0, begun) == begun)
        {
            return true;
        }

        Interlocked.Decrement(ref _blockedThreads);
        return false;
    }

    /// <summary>Only the owner of the loop may call this.</summary>
    internal void NoteRound(long begun, long ended)
    {
        if (MinuteOf(ended) is var minute && minute != _longest.Minute)
        {
            _longest = (minute, 0, minute == _longest.Minute + 1 ? _longest.Ticks : 0);
        }

        _longest.Ticks = Math.Max(_longest.Ticks, ended - begun);
    }

    private static long MinuteOf(long timestamp) => timestamp / (60 * Time.TimestampFrequency);

    private void Run()
    {
        while (true)
        {
            long seen = Volatile.Read(ref _lastStep);
            Thread.Sleep(s_stepDurationMax);
            if (seen != 0 && Interlocked.CompareExchange(ref _step, 0, seen) == seen)
            {
                Interlocked.Increment(ref _blockedThreads);
                Interlocked.Increment(ref _replacements);
                NoteRound(seen, Time.GetTimestamp());
                _replace();
            }
            else if (Time.GetElapsedTime(Volatile.Read(ref _lastStep)) > s_stepDurationMax / 2)
            {
                Park();
            }
        }
    }

    private void Park()
    {
        lock (_gate)
        {
            Interlocked.Exchange(ref _isParked, true); // a step either sees this, or is seen below
            while (_isParked && Volatile.Read(ref _step) == 0)
            {
                Monitor.Wait(_gate);
            }

            _isParked = false;
        }
    }
}
