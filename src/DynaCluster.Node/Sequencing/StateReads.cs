using DynaCluster.Model.Flows;
using DynaCluster.Node.Telemetry;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Runs functions that read a replica's state without letting the calling thread wait for the disk. A function first
/// runs on the cache alone. If it misses, its result is discarded and it runs again on the read pool. Thread-safe.
/// </summary>
internal sealed class StateReads(PartitionState state, ReadScheduler disk, NodeMetrics metrics)
{
    /// <summary>The threads among which the missing keys of one request are divided.</summary>
    private const int DiskReadsPerRequestMax = 16;

    private readonly RequestGate _gate = new();

    /// <summary>Runs the long parts of large reads.</summary>
    public ReadScheduler Large { get => field ?? disk; init; }

    /// <inheritdoc cref="ReadScheduler.IsFull"/>
    public bool IsFull(uint table) => disk.IsFull(table);

    /// <summary>The first attempt of <see cref="RunAsync"/>. With a static function, it allocates nothing.</summary>
    /// <returns>Null if the result is valid; otherwise the keys for <see cref="RunOnDiskAsync"/>.</returns>
    public IReadOnlyList<StoredKey>? TryCached<TArgument, T>(TArgument argument, Func<TArgument, T> read, out T result)
    {
        using CachedReads cached = CachedReads.Begin();
        try
        {
            result = read(argument);
        }
        catch (Exception) when (cached.HasMissed)
        {
            result = default!; // the function has seen a record as missing, and the caller ignores the result
        }

        metrics.CacheRead(cached.HasMissed);
        return cached.HasMissed ? cached.MissedKeys : null;
    }

    /// <param name="read">Must have no side effects, because it may run twice.</param>
    public ValueTask<T> RunAsync<T>(uint table, Func<T> read)
        => TryCached(read, static call => call(), out T result) is { } missed
            ? new ValueTask<T>(RunOnDiskAsync(table, read, missed))
            : new ValueTask<T>(result);

    /// <summary>Runs a function once, on the read pool. Several missed keys are first loaded in parallel.</summary>
    /// <exception cref="ObjectDisposedException">The replica is closed.</exception>
    public async Task<T> RunOnDiskAsync<T>(uint table, Func<T> read, IReadOnlyList<StoredKey>? missed = null)
    {
        ObjectDisposedException.ThrowIf(!_gate.TryEnter(), this);
        try
        {
            if (missed is { Count: > 1 })
            {
                await Task.WhenAll(Divide(missed).Select(keys => disk.RunAsync(table, () => Warm(keys))));
            }

            return await disk.RunAsync(table, read);
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>Runs a function once, in the queue of large reads.</summary>
    /// <exception cref="ObjectDisposedException">The replica is closed.</exception>
    public async Task<T> RunLargeAsync<T>(uint table, Func<T> read)
    {
        ObjectDisposedException.ThrowIf(!_gate.TryEnter(), this);
        try
        {
            return await Large.RunAsync(table, read);
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>Completes when no read runs on the pool any more. A caller may have stopped waiting for one.</summary>
    public Task CloseAsync() => _gate.CloseAsync();

    /// <summary>Neighbouring keys stay together, because they may share a block.</summary>
    private static IEnumerable<StoredKey[]> Divide(IReadOnlyList<StoredKey> keys)
        => keys.OrderBy(static key => key.Key, Comparer<byte[]>.Create(static (x, y) => x.SequenceCompareTo(y)))
            .Chunk((keys.Count + DiskReadsPerRequestMax - 1) / DiskReadsPerRequestMax);

    private bool Warm(StoredKey[] keys)
    {
        foreach (IGrouping<ColumnFamily, byte[]> family in keys.GroupBy(key => key.Family, key => key.Key))
        {
            state.Warm(family.Key, [.. family]);
        }

        return true;
    }
}
