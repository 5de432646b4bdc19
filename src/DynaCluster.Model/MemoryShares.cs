namespace DynaCluster.Model;

/// <summary>Divides the memory of a process among its largest consumers.</summary>
/// <param name="HeapBytes">The limit of the managed heap, which holds requests and log entries.</param>
/// <param name="CacheBytes">The block cache.</param>
/// <param name="WriteBufferBytes">Unflushed writes. While flushes lag, they can take twice as much.</param>
public sealed record MemoryShares(long HeapBytes, long CacheBytes, long WriteBufferBytes)
{
    /// <summary>The lowest limit at which the largest requests still fit into the heap.</summary>
    public const long LimitMin = 512 * Mebibyte;

    private const long Mebibyte = 1024 * 1024;
    private const long CacheBytesMin = 32 * Mebibyte;

    /// <summary>The write buffers of a small machine are not larger than this.</summary>
    private const long SmallWriteBufferBytes = 128 * Mebibyte;

    /// <summary>A start replays the unflushed writes, and a processor replays this much in about a second.</summary>
    private const long WriteBufferBytesPerProcessor = 64 * Mebibyte;
    private const long WriteBufferBytesMax = 2048 * Mebibyte;

    /// <summary>Code, thread stacks, log buffers and compactions.</summary>
    private const long OtherBytes = 128 * Mebibyte;

    /// <summary>The part of the cache's memory that is left after the allocator's fragmentation.</summary>
    private const double CacheEfficiency = 0.85;

    /// <summary>What the write buffers have more than on a small machine. The limits on flushes grow by it.</summary>
    public long ExtraWriteBufferBytes => Math.Max(0, WriteBufferBytes - SmallWriteBufferBytes);

    /// <summary>The heap that a read cache takes, with the evicted entries that have not been collected yet.</summary>
    public static long OfReadCache(long cacheBytes)
        => cacheBytes + Math.Min(cacheBytes / 2, long.MaxValue - cacheBytes);

    /// <summary>For a process that must stay within a limit, and may use all of it.</summary>
    public static MemoryShares Within(long limit, int processors = 1)
    {
        long heap = Math.Clamp(limit / 4, 256 * Mebibyte, 8192 * Mebibyte);
        long buffers = WriteBuffersOf(limit, processors);
        long cache = (long)((limit - heap - (2 * buffers) - OtherBytes) * CacheEfficiency);
        return new MemoryShares(heap, Math.Max(cache, CacheBytesMin), buffers);
    }

    /// <summary>For a process without a limit of its own. It leaves most of the memory to other processes and to the
    /// operating system's page cache.</summary>
    /// <param name="available">The memory of the machine, or the heap limit in a container.</param>
    public static MemoryShares Of(long available, int processors = 1) => new(
        available,
        Math.Max(Math.Max(available / 8, (available - (2048 * Mebibyte)) / 3), CacheBytesMin),
        WriteBuffersOf(available, processors));

    private static long WriteBuffersOf(long memory, int processors) => Math.Clamp(
        memory / 16, 32 * Mebibyte,
        Math.Clamp(processors * WriteBufferBytesPerProcessor, SmallWriteBufferBytes, WriteBufferBytesMax));
}
