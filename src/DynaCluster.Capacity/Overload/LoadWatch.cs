using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Capacity.Overload;

/// <summary>
/// Measures how long callbacks wait for the thread pool, on which Raft also runs, and in the clients' queue before it,
/// so that requests give way before heartbeats are late. It has its own thread, because a timer's callback would wait
/// in the queue that it measures.
/// </summary>
internal sealed partial class LoadWatch(TableMeters meters, ReadScheduler largeReads, CapacityContext context)
    : IDisposable
{
    private const double QuietProcessors = 0.1;

    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_sample = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_idleCheck = TimeSpan.FromMilliseconds(250);

    /// <summary>Two episodes that are closer are logged as one.</summary>
    private static readonly TimeSpan s_logGap = TimeSpan.FromMinutes(1);

    private readonly ManualResetEventSlim _stop = new(initialState: false, spinCount: 0);
    private readonly LoadShedder _shedder = new(meters, () => context.Catalog.Current.Nodes.Values
        .Count(static node => node.State == NodeState.Active) <= 1);

    private Thread? _thread;
    private Task<long[]> _probe = Task.FromResult<long[]>([]);
    private long _probedAt;
    private long? _shedAt;
    private bool _wasMeasuring;

    /// <summary>Backups, restores and imports wait while this is set.</summary>
    public bool IsStrained
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    internal TaskFactory Clients { get; init; } = SocketThreads.Backlog;

    public void Start()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "load watch" };
        _thread.UnsafeStart();
    }

    public void Dispose()
    {
        _stop.Set();
        _thread?.Join();
        _stop.Dispose();
    }

    [LoggerMessage(EventName = "Overloaded", Level = LogLevel.Warning,
        Message = "This node is overloaded, and throttles the tables that use more than their share of it. Run "
            + "dyna capacity to see which, then reduce their load or add nodes")]
    private static partial void Overloaded(ILogger log);

    private void Run()
    {
        try
        {
            while (!_stop.IsSet)
            {
                LoadSample sample = Measure();
                bool isNeeded = _shedder.IsShedding || sample.DelayMin > LoadShedder.Calm || sample.LargeReads > 1;
                if (isNeeded)
                {
                    Decide(sample);
                }

                IsStrained = _shedder.IsShedding;
                _wasMeasuring = isNeeded;
                if (!isNeeded && sample.Processors < QuietProcessors)
                {
                    WaitWhileQuiet();
                }
            }
        }
        catch (Exception fault)
        {
            context.Failed(fault);
        }
    }

    /// <summary>A quiet node is not woken a hundred times a second.</summary>
    private void WaitWhileQuiet()
    {
        TimeSpan used;
        do
        {
            used = Environment.CpuUsage.TotalTime;
        }
        while (!_stop.Wait(s_idleCheck) && Environment.CpuUsage.TotalTime - used < QuietProcessors * s_idleCheck);
    }

    private void Decide(LoadSample sample)
    {
        // The counters are read only under strain, so the first reading covers an unknown time and decides nothing.
        _shedder.Decide(_wasMeasuring ? sample : sample with { Processors = 0 });
        Tick();
        if (_shedder.IsShedding)
        {
            if (_shedAt is not { } last || context.Time.GetElapsedTime(last) > s_logGap)
            {
                Overloaded(context.Log);
            }

            _shedAt = context.Time.GetTimestamp();
        }
    }

    private void Tick() => _shedder.Tick((double)(largeReads.Waiting + largeReads.Unsent) / Environment.ProcessorCount);

    internal LoadSample Measure()
    {
        (long begun, TimeSpan used) = (context.Time.GetTimestamp(), Environment.CpuUsage.TotalTime);
        (long inline, long started) = (SocketThreads.Requests, largeReads.Started);
        (TimeSpan least, TimeSpan most, int waiting) = (TimeSpan.MaxValue, TimeSpan.Zero, int.MaxValue);
        do
        {
            if (_probe.IsCompleted)
            {
                _probedAt = context.Time.GetTimestamp();
                _probe = Task.WhenAll(
                    Clients.StartNew(context.Time.GetTimestamp),
                    Task.Factory.StartNew(
                        context.Time.GetTimestamp, CancellationToken.None, TaskCreationOptions.PreferFairness,
                        TaskScheduler.Default));
            }

            _stop.Wait(s_tick);
            if (_shedder.IsShedding)
            {
                Tick();
            }

            bool hasRun = _probe.IsCompleted;
            TimeSpan delay =
                context.Time.GetElapsedTime(_probedAt, hasRun ? _probe.Result.Max() : context.Time.GetTimestamp());
            least = hasRun && delay < least ? delay : least;
            most = delay > most ? delay : most;
            waiting = Math.Min(waiting, largeReads.Waiting);
            if (!_wasMeasuring && least <= LoadShedder.Calm && waiting == 0)
            {
                _stop.Wait(s_sample - s_tick); // both are minimums, so further probes could find no strain
                break;
            }
        }
        while (context.Time.GetElapsedTime(begun) < s_sample && !_stop.IsSet);

        TimeSpan duration = context.Time.GetElapsedTime(begun);
        return new LoadSample(
            duration, least < most ? least : most, most, (Environment.CpuUsage.TotalTime - used) / duration,
            (double)waiting / Environment.ProcessorCount)
        {
            InlineRequests = SocketThreads.Requests - inline,
            LargeReadWait = duration * waiting / Math.Max(1, largeReads.Started - started),
        };
    }
}
