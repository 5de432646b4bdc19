using DynaCluster.Model.Errors;
using DynaCluster.Model.Log;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Storage.Partitions;

public sealed class FlusherTests : IAsyncDisposable
{
    private static readonly FlushLimits s_limits = new()
    {
        GroupBytesMax = 1000,
        TotalBytesMax = 1500,
        AgeMax = TimeSpan.FromMinutes(1),
    };

    private readonly FakeTimeProvider _time = new();
    private readonly Flusher _flusher;
    private readonly PartitionState _first;
    private readonly PartitionState _second;
    private readonly SimulatedSpace _space = new();

    public FlusherTests()
    {
        _flusher = new Flusher(s_limits, _space, _time, TaskScheduler.Default, _ => { });
        _first = new PartitionState(1, new MemoryEngine(), _time, faults: null);
        _second = new PartitionState(2, new MemoryEngine(), _time, faults: null);
        _flusher.Add(_first);
        _flusher.Add(_second);
    }

    [Fact]
    public void Nothing_is_flushed_below_all_bounds()
    {
        Write(_first, 500);
        Assert.Null(_flusher.ChooseVictim());
    }

    [Fact]
    public void A_group_above_its_own_bound_is_flushed()
    {
        Write(_second, 1000);
        Assert.Same(_second, _flusher.ChooseVictim());
    }

    [Fact]
    public void Above_the_bound_of_all_groups_the_largest_is_flushed()
    {
        Write(_first, 700);
        Write(_second, 800);
        Assert.Same(_second, _flusher.ChooseVictim());
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 2)]
    public async Task Each_thread_flushes_another_group(int threads, int expected)
    {
        QueuedScheduler scheduler = new();
        await using Flusher flusher = new(s_limits with { Threads = threads }, _space, _time, scheduler, _ => { });
        foreach (PartitionState state in new[] { _first, _second })
        {
            flusher.Add(state);
            Write(state, 1000);
        }

        flusher.Start();
        int running = scheduler.Release();
        Assert.Equal(expected, running);
    }

    [Fact]
    public void A_write_beyond_its_age_is_flushed()
    {
        Write(_first, 1);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Same(_first, _flusher.ChooseVictim());
    }

    [Fact]
    public void A_write_is_flushed_sooner_while_the_disk_is_nearly_full()
    {
        Write(_first, 1);
        _time.Advance(s_limits.ScarceAgeMax);
        Assert.Null(_flusher.ChooseVictim());
        _space.SetNearlyFull(true);
        Assert.Same(_first, _flusher.ChooseVictim());
    }

    [Fact]
    public void A_flushed_group_has_no_age()
    {
        Write(_first, 1);
        _first.Flush();
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(_flusher.ChooseVictim());
    }

    [Fact]
    public async Task A_requested_flush_happens()
    {
        InlineScheduler scheduler = new();
        await using Flusher flusher = new(s_limits, _space, _time, scheduler, _ => { });
        using PartitionState state = new(3, new MemoryEngine(), _time, faults: null);
        flusher.Add(state);
        Write(state, 1);
        state.RequestFlush();
        flusher.Start();
        Assert.Equal(2, state.FlushedIndex);
    }

    [Fact]
    public async Task A_failing_flush_is_told()
    {
        Exception? told = null;
        Flusher flusher = new(s_limits, _space, _time, new InlineScheduler(), failure => told = failure);
        using PartitionState state = new(3, new FailingEngine(), _time, faults: null);
        flusher.Add(state);
        Write(state, 1);
        state.RequestFlush();
        flusher.Start();
        await Assert.ThrowsAsync<IOException>(async () => await flusher.DisposeAsync());
        Assert.IsType<IOException>(told);
    }

    public async ValueTask DisposeAsync()
    {
        await _flusher.DisposeAsync();
        _first.Dispose();
        _second.Dispose();
    }

    private static void Write(PartitionState state, int bytes)
    {
        using EntryWriter writer = new();
        writer.BeginBarrier();
        LogEntry barrier = new(1, 1, LogEntryKind.Application, writer.Finish(default));
        writer.BeginEffects();
        writer.Put(ColumnFamily.Items, [1], new byte[bytes]);
        LogEntry effects = new(2, 1, LogEntryKind.Application, writer.Finish(new EntryHeader(1, 1, 0, 0)));
        state.Apply([barrier, effects], new ApplyVerdict[2]);
    }
}

/// <summary>Runs what it is given at once, on the caller.</summary>
internal sealed class InlineScheduler : TaskScheduler
{
    protected override IEnumerable<Task> GetScheduledTasks() => [];

    protected override void QueueTask(Task task) => TryExecuteTask(task);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => TryExecuteTask(task);
}

/// <summary>Keeps what it is given until it is released, and from then on runs everything at once.</summary>
internal sealed class QueuedScheduler : TaskScheduler
{
    private readonly List<Task> _queued = [];
    private volatile bool _isReleased;

    /// <returns>How many tasks were waiting.</returns>
    public int Release()
    {
        _isReleased = true;
        _queued.ForEach(task => TryExecuteTask(task));
        return _queued.Count;
    }

    protected override IEnumerable<Task> GetScheduledTasks() => _queued;

    protected override void QueueTask(Task task)
    {
        if (!TryExecuteTaskInline(task, taskWasPreviouslyQueued: false))
        {
            _queued.Add(task);
        }
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued)
        => _isReleased && TryExecuteTask(task);
}

/// <summary>A disk on which no flush succeeds.</summary>
internal sealed class FailingEngine : IStorageEngine
{
    private readonly MemoryEngine _engine = new();

    public long UnflushedBytes => _engine.UnflushedBytes;

    public Action<StoreException>? Failing { get; set; }

    public void Verify(Action<int> pace) => _engine.Verify(pace);

    public byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key) => _engine.Get(family, key);

    public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key) => _engine.Read(family, key);

    public IStorageSnapshot OpenSnapshot() => _engine.OpenSnapshot();

    public StorageBatch CreateBatch() => _engine.CreateBatch();

    public void Write(StorageBatch batch) => _engine.Write(batch);

    public IStorageCursor OpenCursor(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default)
        => _engine.OpenCursor(family, low, high, reverse);

    public void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys) => _engine.Warm(family, keys);

    public CompactionDebt MeasureDebt() => _engine.MeasureDebt();

    public void Flush() => throw new IOException("the disk failed");

    public byte[]? GetFlushed(ColumnFamily family, ReadOnlySpan<byte> key) => _engine.GetFlushed(family, key);

    public void Checkpoint(string folder) => _engine.Checkpoint(folder);

    public void Dispose() => _engine.Dispose();
}
