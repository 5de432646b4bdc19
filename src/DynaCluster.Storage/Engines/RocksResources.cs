using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Resources shared by the stores of all groups in a process: one block cache, one write buffer budget and the
/// background threads. Created once, and disposed of after the last engine.
/// </summary>
public sealed class RocksResources : IDisposable
{
    private long _lentBytes;

    /// <param name="cacheBytes">The size of the cache for the uncompressed blocks, indexes and filters of all
    /// groups.</param>
    /// <param name="writeBufferBytes">The limit that the flusher enforces on the unflushed writes of all groups.
    /// RocksDB itself flushes only at twice that size, and then flushes the store that is being written to.</param>
    /// <param name="time">Measures the rate of writes. By default it is the machine's own, in which the disk works.
    /// </param>
    public RocksResources(long cacheBytes, long writeBufferBytes, NodeKeys? keys = null, TimeProvider? time = null)
    {
        Keys = keys ?? NodeKeys.None;
        RocksLibrary.Register();
        GlibcMemory.Configure(); // the server has done so already, but other programs have not
        Pace = new BackgroundPace(time ?? TimeProvider.System);
        CacheBytes = cacheBytes;
        WriteBufferBytes = writeBufferBytes;
        Cache = RocksNative.rocksdb_cache_create_lru((nuint)cacheBytes);
        WriteBuffers = RocksNative.rocksdb_write_buffer_manager_create((nuint)(2 * writeBufferBytes), 0);
    }

    /// <summary>Decides whether new stores are encrypted, and unwraps the keys of existing ones.</summary>
    public NodeKeys Keys { get; }

    public long CacheBytes { get; }

    public long WriteBufferBytes { get; }

    /// <summary>The shares of the disk that holds the stores.</summary>
    public DiskShares Disk { get; init; } = DiskShares.Ample;

    public DescriptorShares Descriptors { init => Stores = new OpenStores(value); }

    /// <summary>The table files of all stores, counted up to a second ago.</summary>
    public long TableFiles => Stores.Files;

    /// <summary>Their size.</summary>
    public long TableFileBytes => Stores.Bytes;

    /// <summary>How many of them may be open.</summary>
    public long OpenTableFilesMax => Stores.OpenFilesMax;

    /// <summary>The current limit of flushes and compactions; 0 if there is none.</summary>
    public long PacedBytesPerSecond => Pace.IsLimited ? Pace.BytesPerSecond : 0;

    /// <inheritdoc cref="RocksTuning.FileBytes"/>
    internal long FileBytes { get => field > 0 ? field : Disk.Share(RocksTuning.FileBytes); init; }

    internal long BaseLevelBytes => Disk.Share(RocksTuning.BaseLevelBytes);

    internal OpenStores Stores { get; private init; } = new(DescriptorShares.Ample);

    internal BackgroundPace Pace { get; }

    internal nint Cache { get; }

    internal nint WriteBuffers { get; }

    /// <summary>Threads for flushes and compactions. They are paced, so there may be more of them than processors. They
    /// keep their priority, because a starved one would hold locks that flushes need.</summary>
    internal int BackgroundJobs { get; } = Math.Clamp(Environment.ProcessorCount, 4, 16);

    /// <summary>
    /// The most bytes that one compaction may merge. A running compaction needs as much free space again.
    /// </summary>
    internal long CompactionBytesMax => Math.Min(Disk.CompactionSpace / BackgroundJobs, 800 * 1024 * 1024);

    /// <summary>RocksDB gives a quarter of the background threads to flushes.</summary>
    public int FlushThreads => BackgroundJobs / 4;

    public long CacheUsedBytes => (long)RocksNative.rocksdb_cache_get_usage(Cache);

    public static RocksResources For(
        MemoryShares memory, DiskShares? disk = null, NodeKeys? keys = null, DescriptorShares? descriptors = null)
        => new(memory.CacheBytes, memory.WriteBufferBytes, keys)
        {
            Disk = disk ?? DiskShares.Ample,
            Descriptors = descriptors ?? DescriptorShares.Ample,
        };

    /// <inheritdoc cref="OpenStores.Expected"/>
    public void ExpectStores(int stores) => Stores.Expected = stores;

    /// <summary>Shrinks the block cache by the memory that another cache uses now.</summary>
    public void LendCache(long bytes)
    {
        Volatile.Write(ref _lentBytes, bytes);
        RocksNative.rocksdb_cache_set_capacity(Cache, (nuint)(CacheBytes - bytes));
    }

    public void Dispose()
    {
        RocksNative.rocksdb_write_buffer_manager_destroy(WriteBuffers);
        RocksNative.rocksdb_cache_destroy(Cache);
        Pace.Dispose();
    }

    /// <param name="bytes"><see cref="int.MaxValue"/> if there is no limit.</param>
    internal bool HasCacheRoomFor(int bytes)
        => bytes < int.MaxValue && CacheUsedBytes + bytes <= (CacheBytes - Volatile.Read(ref _lentBytes)) * 0.9;
}
