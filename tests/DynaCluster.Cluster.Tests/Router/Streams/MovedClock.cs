using DynaCluster.Chaos.Clusters;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Router.Streams;

/// <summary>The wall clock of the servers that are started with <see cref="Environment"/>.</summary>
internal sealed class MovedClock(RunFolder folder, string shim) : IAsyncDisposable
{
    private TimeSpan _ahead;

    public RunFolder Folder => folder;

    public Dictionary<string, string> Environment
        => new() { ["LD_PRELOAD"] = shim, [PreloadShim.ClockVariable] = folder.At("clock") };

    public long NowMs => (TimeProvider.System.GetUtcNow() + _ahead).ToUnixTimeMilliseconds();

    /// <summary>Skips the test if the machine cannot move clocks.</summary>
    public static async Task<MovedClock> CreateAsync()
    {
        RunFolder folder = await RunFolder.CreateAsync();
        (string? shim, string lack) = await PreloadShim.TryCompileAsync(folder);
        Assert.SkipUnless(shim is not null, lack);
        await File.WriteAllBytesAsync(folder.At("clock"), new byte[2 * sizeof(long)]);
        return new MovedClock(folder, shim);
    }

    public void Advance(double hours)
    {
        _ahead += TimeSpan.FromHours(hours);
        using FileStream file = new(folder.At("clock"), FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        file.Write(BitConverter.GetBytes(_ahead.Ticks * TimeSpan.NanosecondsPerTick)); // the servers have mapped it
    }

    public ValueTask DisposeAsync() => folder.DisposeAsync();
}
