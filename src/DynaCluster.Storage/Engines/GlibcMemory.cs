using System.Runtime.InteropServices;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Tunes how glibc retains memory that RocksDB frees. The blocks of a flushed write buffer are kept for the next one,
/// because fresh memory costs a page fault for every three 1 KB items, a sixth of a write's CPU time on a virtual
/// machine. Large blocks are returned to the OS immediately. The rest share a few arenas; by default, each thread gets
/// an arena that retains its own blocks.
/// </summary>
public static partial class GlibcMemory
{
    private const int TrimThreshold = -1;
    private const int MmapThreshold = -3;
    private const int ArenaMax = -8;

    private const int KeptBlockBytesMax = 4 * 1024 * 1024;
    private const int KeptBytesMax = 128 * 1024 * 1024; // the maximum size of all write buffers
    private const int Arenas = 4;

    /// <summary>Call this before the process starts threads. Once glibc has nine arenas, it ignores a new limit, and
    /// each arena can then grow to the size of the caches.</summary>
    public static void Configure()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        try
        {
            _ = MallOpt(MmapThreshold, KeptBlockBytesMax);
            _ = MallOpt(TrimThreshold, KeptBytesMax);
            _ = MallOpt(ArenaMax, Arenas);
        }
        catch (EntryPointNotFoundException)
        {
            // The C library is not glibc, and its allocator has no such settings.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int MallOpt(int parameter, int value);
}
