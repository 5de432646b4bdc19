using DynaCluster.Model;

namespace DynaCluster.Server.Options;

public sealed partial class OptionsBinder
{
    private const long TransferBytesPerSecondMin = 1024 * 1024;

    private ServerOptions WithResources(ServerOptions options)
    {
        long? memory = Size(OptionTable.Memory);
        if (memory < MemoryShares.LimitMin)
        {
            Fault(OptionTable.Memory, "must be at least 512MiB, which is 537MB");
        }

        long? cache = Size(OptionTable.Cache);
        if (cache < Limits.CacheBytesMin)
        {
            Fault(OptionTable.Cache, "must be at least 1MiB, or be left out for no cache");
        }
        else if (cache is not null && !options.IsRouter)
        {
            _faults.Add("--cache needs the router role. Add router to --roles, or remove --cache.");
        }
        else if (cache is { } bytes && memory - MemoryShares.OfReadCache(bytes) < MemoryShares.LimitMin)
        {
            _faults.Add("--memory must be at least 512MiB more than 1.5 times --cache. Raise it, or lower --cache.");
        }

        long? transfers = Size(OptionTable.TransferRate);
        if (transfers < TransferBytesPerSecondMin)
        {
            Fault(OptionTable.TransferRate, "must be at least 1MiB");
        }

        return options with
        {
            TransferBytesPerSecond = transfers,
            CacheBytes = cache,
            MemoryBytes = memory,
            CachesRows = IsOn(OptionTable.RowCache),
            SlowRequestTime = Time(
                OptionTable.SlowRequestTime, options.SlowRequestTime, TimeSpan.FromMilliseconds(1),
                TimeSpan.FromHours(1)),
        };
    }
}
