using System.Diagnostics;
using System.IO.MemoryMappedFiles;
using DynaCluster.Processes;

namespace DynaCluster.Bench.Disk;

/// <summary>Compiles and controls bench/slow_disk.c, which delays a server's reads of table files by 1 ms.</summary>
internal sealed class SlowDisk : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _counters;

    public SlowDisk()
    {
        (string library, string counters) = (Path.Join(_folder.Path, "slow.so"), Path.Join(_folder.Path, "counters"));
        using Process compiler = Process.Start(
            "cc", ["-O2", "-shared", "-fPIC", "-o", library, Path.Join(ServerBinary.Root, "bench", "slow_disk.c")]);
        compiler.WaitForExit();
        if (compiler.ExitCode != 0)
        {
            throw new InvalidOperationException("bench/slow_disk.c did not compile. Install gcc and libc6-dev.");
        }

        _file = MemoryMappedFile.CreateFromFile(counters, FileMode.CreateNew, null, Environment.SystemPageSize);
        _counters = _file.CreateViewAccessor();
        Prefix = ["env", $"LD_PRELOAD={library}", $"SLOW_DISK={counters}"];
    }

    private enum Counter
    {
        IsSlow,
        DelayedBytes,
        PoolReads,
        BackgroundReads,
        OtherReads,
    }

    /// <summary>The command that starts a server on this disk.</summary>
    public IReadOnlyList<string> Prefix { get; }

    /// <summary>The bytes that the server has read with any system call while the disk was slow.</summary>
    private long AllBytes { get; set; }

    public async Task<T> WhileSlowAsync<T>(Target server, Func<Task<T>> run)
    {
        _counters.Write((int)Counter.IsSlow * sizeof(long), 1L);
        AllBytes -= ProcessMeter.ReadBytes(server.ProcessId);
        T result = await run();
        AllBytes += ProcessMeter.ReadBytes(server.ProcessId);
        _counters.Write((int)Counter.IsSlow * sizeof(long), 0L);
        return result;
    }

    /// <summary>Checks that no read bypassed the delay: by another system call, a mapped file or io_uring.</summary>
    public bool Judge(Target server)
    {
        double share = (double)Read(Counter.DelayedBytes) / AllBytes;
        int bypasses = File.ReadLines($"/proc/{server.ProcessId}/maps")
            .Count(static line => line.Contains(".sst") || line.Contains("io_uring"));
        (long pool, long background, long other) =
            (Read(Counter.PoolReads), Read(Counter.BackgroundReads), Read(Counter.OtherReads));
        return Footprint.Judge(share >= 0.99 && bypasses == 0,
                $"{share:P2} of all bytes read were delayed; {bypasses} mappings of table files or io_uring")
            & Footprint.Judge(other == 0,
                $"delayed reads: {pool} by the read pool, {background} by background threads, {other} by others");
    }

    public void Dispose()
    {
        _counters.Dispose();
        _file.Dispose();
        _folder.Dispose();
    }

    private long Read(Counter counter) => _counters.ReadInt64((int)counter * sizeof(long));
}
