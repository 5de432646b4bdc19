using DynaCluster.Model.Flows;
using DynaCluster.Routing.Caching;

namespace DynaCluster.Server.Composition;

/// <summary>Starts a background garbage collection when the read cache has discarded a part of its size. Its entries
/// die in the oldest generation, which the runtime would otherwise let grow to about twice what is alive.</summary>
internal sealed class CacheCollector(CachingChannel cache, long cacheBytes, Action<Exception> failed)
    : BackgroundTask(failed)
{
    private const long GarbageBytesMin = 16 * 1024 * 1024;
    private const int GarbageShare = 8;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private long _collectedAt;

    protected override async Task ActAsync()
    {
        await Task.Delay(s_pause, TimeProvider.System, Stopping);
        if (cache.DiscardedBytes is var discarded
            && discarded - _collectedAt > Math.Max(GarbageBytesMin, cacheBytes / GarbageShare))
        {
            _collectedAt = discarded;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }
}
