using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Telemetry;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Evaluates all writes of a group in a single order. While this replica is the leader, it appends a barrier, then
/// batches of queued writes: one log entry per batch, several in flight. Runs as one task; any task may call Submit.
/// </summary>
internal sealed partial class GroupSequencer : IAsyncDisposable
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_appendPause = TimeSpan.FromMilliseconds(10);

    private readonly SequencerParts _parts;
    private readonly Evaluation _evaluation;
    private readonly EntryWriter _writer = new();
    private readonly Lock _queueLock = new();
    private readonly TableQueues _queues = new();
    private readonly AsyncSignal _signal = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly WritePacer _pacer;
    private readonly MemoryShare _lockMemory;
    private readonly long _deadlineTicks;
    private ITimer? _timer;
    private ITimer? _gathering;
    private long _appendedAt;
    private Task _running = Task.CompletedTask;
    private readonly TaskCompletionSource _caughtUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile LeaderEpoch? _serving;
    private volatile bool _ticked;
    private bool _accepting;
    private long _lastAppended;
    private long _recordedBytes;

    public GroupSequencer(SequencerParts parts)
    {
        _parts = parts;
        _lockMemory = new MemoryShare(parts.Memory);
        _evaluation = new Evaluation(parts.State, parts.Clock, parts.Random)
        {
            Sizes = parts.Sizes,
            Deliveries = parts.Deliveries,
            Disk = parts.Disk,
            HasSafeguards = parts.HasSafeguards,
            MayResetClock = () => Clock.IsTrusted,
        };
        _deadlineTicks = parts.Time.TimestampFrequency / 1000 * Limits.WriteDeadlineMilliseconds;
        _pacer = new WritePacer(parts.State, parts.Reads, parts.Time, _signal.Set);
        parts.InFlight.Settled = _signal.Set;
    }

    /// <summary>
    /// The leadership whose barrier this replica has applied, or null. Reads must not be confirmed under any other.
    /// </summary>
    public Leadership? Leadership => _serving?.Leadership;

    /// <summary>The log index of the current epoch's barrier; 0 if this replica is not serving as leader.</summary>
    public long Epoch => _serving?.Index ?? 0;

    /// <summary>A committed entry that includes every write which has completed.</summary>
    public LogPosition Acknowledged
        => (_parts.InFlight.Acknowledged, _parts.State.Meta) is var (early, meta) && early.Index > meta.AppliedIndex
            ? early
            : new LogPosition(meta.AppliedIndex, meta.AppliedTerm);

    public BusyTime Busy { get; } = new();

    public StateReads Reads => _parts.Reads;

    public IndexDeliveries Deliveries => _parts.Deliveries;

    public DiskGuard Disk => _parts.Disk;

    public GroupClock Clock => _parts.Clock;

    public ClusterTiming Timing => _parts.Timing;

    /// <summary>Whether the applied commit clock is in the future, and a marker would set it back.</summary>
    public bool IsClockResetDue => Clock.IsTrusted
        && HybridClock.IsInFuture(_parts.State.Meta.HighestCommittedAt, Clock.GetUtcNow(), _parts.ClockOffsetMax);

    /// <summary>The locks that transactions hold; null if this replica is not serving as leader.</summary>
    public LockTable? Locks => _serving?.Locks;

    /// <summary>The bytes of recorded changes that this sequencer has appended since it started.</summary>
    public long RecordedBytes => Interlocked.Read(ref _recordedBytes);

    /// <summary>Raised for each record of a watched kind that was put in this epoch, once it is applied.</summary>
    public event Action<RecordKind, byte[]>? RecordApplied;

    /// <summary>
    /// Whether this replica has served as leader since it started, and so has applied everything that was committed
    /// before then.
    /// </summary>
    public bool HasCaughtUp => _caughtUp.Task.IsCompleted;

    /// <summary>The number of writes that wait to be evaluated.</summary>
    public int QueueLength
    {
        get
        {
            lock (_queueLock)
            {
                return _queues.Count;
            }
        }
    }

    public void Start()
    {
        _timer = _parts.Time.CreateTimer(_ => OnTick(), null, _parts.Time.AlignPause(s_tick), s_tick);
        _signal.Scheduler = _parts.Log.Scheduler;
        _running = RunAsync();
    }

    /// <summary>Completes when this replica first serves as leader after it started.</summary>
    public Task WaitUntilServingAsync(CancellationToken token) => _caughtUp.Task.OnContext().WaitAsync(token);

    /// <summary>
    /// Stops accepting writes, waits up to <paramref name="bound"/> for the writes in flight, and stops.
    /// </summary>
    public async Task StopAsync(TimeSpan bound)
    {
        _signal.Scheduler = null; // the caller must not continue on the loop
        await _stop.CancelOnContextAsync();
        _signal.Set();
        await _running;
        try
        {
            await Task.WhenAll(_parts.InFlight.WhenSettled(), WhenSideTasksComplete())
                .WaitAsync(bound, _parts.Time);
        }
        catch (TimeoutException)
        {
            _parts.Events.StoppedInFlight(_parts.Log.Group);
        }

        _parts.InFlight.Abandon();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(TimeSpan.Zero);
        if (_timer is not null)
        {
            await _timer.DisposeAsync();
        }

        _gathering?.Dispose();
        _pacer.Dispose();
        _writer.Dispose();
        _evaluation.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_stop.IsCancellationRequested)
            {
                Leadership leadership = await _parts.Log.WaitForLeadershipAsync(_stop.Token);
                if (IsLeading(leadership))
                {
                    await LeadAsync(leadership);
                }
                else
                {
                    await Task.Delay(s_appendPause, _parts.Time, _stop.Token);
                }
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The loop ends normally only when the sequencer is stopped.
        }
        catch (StoreException failure) when (failure.IsRecoverable)
        {
            _parts.Failed(failure);
        }
        catch (Exception fault)
        {
            _parts.Events.SequencerFailed(fault, _parts.Log.Group);
            _parts.Failed(fault);
        }
    }

    private bool IsLeading(Leadership leadership)
        => !leadership.Lost.IsCancellationRequested && !_stop.IsCancellationRequested;

    private void OnTick()
    {
        _parts.InFlight.Expire(_parts.Time.GetTimestamp());
        if (QueueLength > 0 || _sideTasks.Count > 0) // an idle group wakes no thread
        {
            _ticked = true;
            _signal.Set();
        }
    }

    private void EndQueued(long arrivedUpTo)
    {
        var removed = new List<GroupWrite>();
        lock (_queueLock)
        {
            _queues.RemoveUpTo(arrivedUpTo, removed);
        }

        foreach (GroupWrite write in removed)
        {
            write.End(WriteOutcome.NotApplied);
        }
    }
}
