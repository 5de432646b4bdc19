using DynaCluster.Model.Log;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;
using DynaCluster.Tests.Storage.Partitions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Storage.Engines;

public sealed class BackgroundPaceTests : IDisposable
{
    private const int Mebibyte = 1024 * 1024;

    private readonly FakeTimeProvider _time = new();
    private readonly TemporaryFolder _folder = new();
    private readonly RocksResources _resources;

    public BackgroundPaceTests()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "RocksDB's library for Windows cannot change a limit.");
        _resources = new(8 * Mebibyte, 128 * Mebibyte, time: _time);
    }

    private BackgroundPace Pace => _resources.Pace;

    [Fact]
    public void An_idle_node_has_a_limit_only_during_a_slow_flush()
    {
        using (Pace.Slow())
        {
            Assert.Equal(BackgroundPace.SlowestBytesPerSecond, Pace.BytesPerSecond);
        }

        Assert.Equal(BackgroundPace.FastestBytesPerSecond, Pace.BytesPerSecond);
    }

    [Fact]
    public void A_waiter_lifts_the_limit_even_of_a_flush_that_begins_later()
    {
        IDisposable hurry = Pace.Hurry();
        using IDisposable slow = Pace.Slow();
        Assert.Equal(BackgroundPace.FastestBytesPerSecond, Pace.BytesPerSecond);
        hurry.Dispose();
        Assert.Equal(BackgroundPace.SlowestBytesPerSecond, Pace.BytesPerSecond);
    }

    [Theory]
    [InlineData(1_000, BackgroundPace.SlowestBytesPerSecond)]
    [InlineData(125, BackgroundPace.WriteRateFactor * 8 * BackgroundPace.SampleBytes)]
    [InlineData(0, BackgroundPace.FastestBytesPerSecond)]
    public void A_running_flush_follows_the_rate_of_writes(int millisecondsPerSample, long expected)
    {
        using IDisposable slow = Pace.Slow();
        _time.Advance(TimeSpan.FromMilliseconds(millisecondsPerSample));
        Pace.NoteWritten(BackgroundPace.SampleBytes);
        Assert.Equal(expected, Pace.BytesPerSecond);
    }

    [Fact]
    public void Compactions_get_what_new_writes_and_their_debt_need()
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        Pace.NoteWritten(2 * Mebibyte);
        Pace.PaceCompactions(new CompactionDebt(10L * Mebibyte * BackgroundPace.RepaymentSeconds, Pressure: 0));
        Assert.Equal(((2 * BackgroundPace.WriteRateFactor) + 10) * Mebibyte, Pace.BytesPerSecond);
    }

    [Fact]
    public void The_pace_falls_when_writes_end()
    {
        Pace.NoteWritten(100 * Mebibyte);
        _time.Advance(TimeSpan.FromSeconds(1));
        Pace.PaceCompactions(default(CompactionDebt));
        Assert.Equal(BackgroundPace.SlowestCompactionBytesPerSecond, Pace.BytesPerSecond);
    }

    [Fact]
    public void A_flush_is_not_held_to_the_pace_of_compactions()
    {
        Pace.PaceCompactions(default(CompactionDebt));
        using IDisposable slow = Pace.Slow();
        Assert.Equal(BackgroundPace.SlowestBytesPerSecond, Pace.BytesPerSecond);
        using IDisposable hurry = Pace.Hurry();
        Assert.False(Pace.IsLimited);
    }

    /// <summary>A busy machine only makes the flush longer. It could pass 9 of its 24 MiB at once.</summary>
    [Fact]
    public async Task The_flusher_writes_no_faster_than_the_limit()
    {
        using PartitionState state = OpenFilledState();
        await using Flusher flusher = new(new(), new SimulatedSpace(), _time, new InlineScheduler(), static _ => { });
        flusher.Add(state);
        state.RequestFlush();
        long begun = TimeProvider.System.GetTimestamp();
        flusher.Start();
        Assert.Equal(state.AppliedIndex, state.FlushedIndex);
        Assert.InRange(TimeProvider.System.GetElapsedTime(begun).TotalSeconds, 0.4, double.MaxValue);
    }

    [Theory]
    [InlineData("flush")]
    [InlineData("checkpoint")]
    [InlineData("close")]
    public void Whatever_waits_for_a_flush_lifts_the_limit(string waiter)
    {
        using PartitionState state = OpenFilledState();
        using IDisposable slow = Pace.Slow();
        long lifts = Pace.Lifts;
        Action wait = waiter switch
        {
            "flush" => state.Flush,
            "checkpoint" => () => state.Checkpoint(_folder["copy"]),
            _ => state.Dispose,
        };
        wait();
        Assert.Equal(lifts + 1, Pace.Lifts);
    }

    [Fact]
    public void The_limiter_does_not_replace_the_slowdown_of_a_store_that_is_behind()
    {
        using PartitionState state = OpenFilledState();
        string options = Directory.GetFiles(_folder["group"], "OPTIONS-*", SearchOption.AllDirectories).Max()!;
        Assert.Contains($"  delayed_write_rate={16 * Mebibyte}", File.ReadAllLines(options));
    }

    public void Dispose()
    {
        _resources.Dispose();
        _folder.Dispose();
    }

    /// <summary>Writes 24 MiB that cannot be compressed, at 1 MiB per second of the test's clock.</summary>
    private PartitionState OpenFilledState()
    {
        PartitionState state = new(
            3, RocksEngine.Open(_resources, _folder["group"], new GroupIdentity("cluster", 3, 7)), _time, faults: null);
        using EntryWriter writer = new();
        writer.BeginBarrier();
        state.Apply([new LogEntry(1, 1, LogEntryKind.Application, writer.Finish(default))], new ApplyVerdict[1]);
        byte[] value = new byte[Mebibyte];
        for (byte index = 2; index < 26; index++)
        {
            new Random(index).NextBytes(value);
            writer.BeginEffects();
            writer.Put(ColumnFamily.Items, [index], value);
            byte[] effects = writer.Finish(new EntryHeader(1, index - 1, 0, 0));
            _time.Advance(TimeSpan.FromSeconds(1));
            state.Apply([new LogEntry(index, 1, LogEntryKind.Application, effects)], new ApplyVerdict[1]);
        }

        return state;
    }
}
