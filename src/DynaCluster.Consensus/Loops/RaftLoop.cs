using System.Net.Sockets;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Loops;

/// <summary>
/// A thread that waits for the sockets of other nodes, and runs the tasks that follow from their frames, in the order
/// in which these become ready. It serves no clients. Running here only saves thread switches: each task must also be
/// correct on the thread pool, beside the others. A loop lives as long as the process. Thread-safe.
/// </summary>
public sealed class RaftLoop
{
    private const int ProcessorsPerLoop = 4;

    /// <summary>If the queue has not been empty for this long, the groups' work goes to the thread pool, which has more
    /// processors and whose delay the overload protection measures (hazard L10).</summary>
    internal static readonly TimeSpan BacklogDurationMax = TimeSpan.FromMilliseconds(2);

    /// <summary>A busy loop checks its sockets this often.</summary>
    private static readonly TimeSpan s_roundDuration = TimeSpan.FromMilliseconds(1);

    private static readonly Lazy<RaftLoop>[] s_loops =
    [
        .. Enumerable.Range(0, Math.Max(1, Environment.ProcessorCount / ProcessorsPerLoop))
            .Select(static _ => new Lazy<RaftLoop>(static () => new RaftLoop())),
    ];

    [ThreadStatic]
    private static RaftLoop? s_current;

    private readonly Epoll _epoll = new();
    private readonly Lock _gate = new();
    private readonly Queue<(AsyncSignal Signal, bool MayLeave)> _ready = new();
    private readonly PriorityQueue<Action, long> _delayed = new();
    private readonly LoopStreams _streams;
    private readonly Action _wakeUp;
    private bool _isSleeping;
    private long _busySince;

    internal RaftLoop()
    {
        (_streams, _wakeUp) = (new LoopStreams(_epoll), _epoll.AddWakeUp());
        (Links, Groups) = (new Lane(this, mayLeave: false), new Lane(this, mayLeave: true));
        Watchdog = new LoopWatchdog(StartThread);
        StartThread();
    }

    /// <summary>Whether this thread runs a loop. Before long work, it must then yield to the thread pool.</summary>
    public static bool IsCurrent => s_current is not null;

    public static IEnumerable<RaftLoop> Started
        => s_loops.Where(static loop => loop.IsValueCreated).Select(static loop => loop.Value);

    /// <summary>For sending, receiving and acknowledging frames.</summary>
    public SignalScheduler Links { get; }

    /// <summary>For evaluating and applying writes, which move to the thread pool while the loop is behind.</summary>
    public SignalScheduler Groups { get; }

    public LoopWatchdog Watchdog { get; }

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="number">Spreads groups or connections over the loops.</param>
    /// <returns>Null on other systems than Linux.</returns>
    public static RaftLoop? For(ulong number)
        => OperatingSystem.IsLinux() ? s_loops[number % (ulong)s_loops.Length].Value : null;

    /// <inheritdoc cref="LoopStreams.Add"/>
    public LoopStream Add(Socket socket) => _streams.Add(socket);

    /// <summary>Calls an action once. Unlike a timer, this wakes no further thread.</summary>
    /// <param name="delay">A few milliseconds of the machine's own time.</param>
    /// <param name="action">Must neither block nor throw.</param>
    public void CallAfter(TimeSpan delay, Action action)
    {
        bool wakes;
        lock (_gate)
        {
            _delayed.Enqueue(action, Time.GetTimestamp() + (long)(delay.TotalSeconds * Time.TimestampFrequency));
            (wakes, _isSleeping) = (_isSleeping, false);
        }

        if (wakes)
        {
            _wakeUp();
        }
    }

    private void Post(AsyncSignal signal, bool mayLeave)
    {
        bool wakes;
        lock (_gate)
        {
            _ready.Enqueue((signal, mayLeave));
            (wakes, _isSleeping) = (_isSleeping, false);
        }

        if (wakes)
        {
            _wakeUp();
        }
    }

    private void StartThread() => new Thread(Run) { IsBackground = true, Name = "raft loop" }.UnsafeStart();

    private void Run()
    {
        s_current = this;
        while (RunRound(WaitForEvents()))
        {
        }
    }

    /// <returns>The time at which the wait has ended.</returns>
    private long WaitForEvents()
    {
        bool isIdle;
        int milliseconds;
        lock (_gate)
        {
            isIdle = _isSleeping = _ready.Count == 0;
            milliseconds = !isIdle ? 0
                : !_delayed.TryPeek(out _, out long due) ? Timeout.Infinite
                : (int)Math.Max(0, Math.Ceiling(Time.GetElapsedTime(Time.GetTimestamp(), due).TotalMilliseconds));
        }

        int count = _epoll.Wait(milliseconds);
        Volatile.Write(ref _isSleeping, false);
        long now = Time.GetTimestamp();
        _busySince = isIdle ? now : _busySince;
        for (int index = 0; index < count; index++)
        {
            (long id, uint flags) = _epoll.EventAt(index);
            _streams.Find(id)?.Notify(flags);
        }

        while (TakeDue(now) is { } action)
        {
            action();
        }

        return now;
    }

    private Action? TakeDue(long now)
    {
        lock (_gate)
        {
            return _delayed.TryPeek(out _, out long due) && due <= now ? _delayed.Dequeue() : null;
        }
    }

    /// <returns>False if another thread has taken over the loop.</returns>
    private bool RunRound(long begun)
    {
        long now = begun;
        for (; Time.GetElapsedTime(begun, now) < s_roundDuration && TakeReady() is { } task; now = Time.GetTimestamp())
        {
            bool leaves = task.MayLeave
                && (Watchdog.HasBlockedThreads || Time.GetElapsedTime(_busySince, now) > BacklogDurationMax);
            Watchdog.BeginStep(now);
            task.Signal.Resume(continuesInline: !leaves);
            if (!Watchdog.TryEndStep(now))
            {
                return false;
            }
        }

        Watchdog.NoteRound(begun, now);
        return true;
    }

    private (AsyncSignal Signal, bool MayLeave)? TakeReady()
    {
        lock (_gate)
        {
            return _ready.Count > 0 ? _ready.Dequeue() : null;
        }
    }

    private sealed class Lane(RaftLoop loop, bool mayLeave) : SignalScheduler
    {
        public override bool IsCurrent => s_current == loop;

        public override void Post(AsyncSignal signal) => loop.Post(signal, mayLeave);
    }
}
