using DynaCluster.Model.Flows;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Storage.Engines;

public sealed class StoreTunerTests : IAsyncDisposable
{
    private const long Slowest = BackgroundPace.SlowestCompactionBytesPerSecond;

    private readonly FakeTimeProvider _time = new();
    private readonly TemporaryFolder _folder = new();
    private readonly SimulatedSpace _space = new();
    private readonly RocksResources _resources;
    private readonly StoreTuner _tuner;
    private long _activity;

    public StoreTunerTests()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "RocksDB's library for Windows cannot change a limit.");
        _resources = new(8 << 20, 32 << 20, time: _time);
        _tuner = new(_resources, () => _activity, new(_space, ReadScheduler.Inline, _time, static _ => { }));
    }

    public async ValueTask DisposeAsync()
    {
        await _tuner.DisposeAsync();
        _resources.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Compactions_are_paced_from_the_first_busy_round_until_a_second_after_the_last()
    {
        Assert.Equal(0, await RunAsync(rounds: 10, StoreTuner.BusyActivity - 1));
        Assert.Equal(Slowest, await RunAsync(rounds: 1, StoreTuner.BusyActivity));
        Assert.Equal(Slowest, await RunAsync(rounds: 4, activity: 0));
        Assert.Equal(0, await RunAsync(rounds: 1, activity: 0));
    }

    [Fact]
    public async Task A_nearly_full_disk_is_compacted_at_full_speed()
    {
        _space.SetNearlyFull(true);
        Assert.Equal(0, await RunAsync(rounds: 1, StoreTuner.BusyActivity));
    }

    [Fact]
    public async Task The_pace_rises_with_the_files_of_level_0_until_there_is_no_limit()
    {
        using RocksEngine engine = RocksEngine.Open(
            _resources, _folder["group"], new GroupIdentity("cluster", 1, 1), compacts: false);
        List<long> rates = [];
        for (int files = 1; files <= 17; files++)
        {
            using StorageBatch batch = engine.CreateBatch();
            batch.Put(ColumnFamily.Items, [1], [1]);
            engine.Write(batch);
            engine.Flush();
            rates.Add(await RunAsync(StoreTuner.RoundsPerMeasurement, StoreTuner.BusyActivity) / Slowest);
        }

        Assert.Equal([.. Enumerable.Repeat(1L, 10), 2, 4, 8, 16, 32, 64, 0], rates);
    }

    private async Task<long> RunAsync(int rounds, int activity)
    {
        for (int round = 0; round < rounds; round++)
        {
            _activity += activity;
            _time.Advance(StoreTuner.Pause);
            await _tuner.TuneAsync();
        }

        return _resources.PacedBytesPerSecond;
    }
}
