using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Server.Composition;

/// <summary>Applies the option --memory, and keeps the memory of an idle process low.</summary>
internal static class ProcessMemory
{
    /// <summary>By default, the runtime's threshold is at least this share of the memory.</summary>
    private const double HighMemoryLoadShare = 0.9;

    private const long IdleAllocationBytesMax = 8 * 1024 * 1024;

    private static readonly TimeSpan s_idleCheckDelay = TimeSpan.FromSeconds(3);

    /// <summary>Also lowers the limit of the managed heap to its share.</summary>
    /// <param name="limit">Null to size the caches from the machine or the container, and leave the heap alone.</param>
    /// <param name="cacheBytes">The read cache, which is not included in the shares.</param>
    /// <exception cref="StartRefusedException">The limit is higher than the memory.</exception>
    public static MemoryShares Divide(long? limit, long cacheBytes)
    {
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        long available = memory.TotalAvailableMemoryBytes;
        long cache = MemoryShares.OfReadCache(cacheBytes);
        if (cache > available - (available / 4))
        {
            throw StartRefusedException.CannotStart(
                $"--cache is {cacheBytes >> 20} MiB, but the heap can have only {available >> 20} MiB here."
                + $"{Environment.NewLine}Give the cache at most half of that.");
        }

        if (limit is null)
        {
            return MemoryShares.Of(available - cache, Environment.ProcessorCount);
        }

        long physical = Math.Max(available, (long)(memory.HighMemoryLoadThresholdBytes / HighMemoryLoadShare));
        if (limit >> 20 > (physical >> 20) + 1) // allows for the rounding of the threshold
        {
            throw StartRefusedException.CannotStart(
                $"--memory is {limit >> 20} MiB, but this machine or container has only about {physical >> 20} MiB."
                + $"{Environment.NewLine}Give the server at most 85% of that.");
        }

        MemoryShares shares = MemoryShares.Within(limit.Value - cache, Environment.ProcessorCount);
        if (shares.HeapBytes + cache < available)
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)(shares.HeapBytes + cache));
            GC.RefreshMemoryLimit();
        }

        return shares with { HeapBytes = Math.Min(shares.HeapBytes, available - cache) };
    }

    /// <summary>The start leaves about 30 MB of garbage, which an idle process would never collect. The collection
    /// takes about 0.1 s, so it waits until the first responses are sent, and a busy process leaves it out.</summary>
    public static async Task ReleaseStartupGarbageAsync(Task stop)
    {
        long before = GC.GetTotalAllocatedBytes();
        if (!await stop.EndsWithinAsync(s_idleCheckDelay, TimeProvider.System)
            && GC.GetTotalAllocatedBytes() - before < IdleAllocationBytesMax)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
    }
}
