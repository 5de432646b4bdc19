using DynaCluster.Model.Keys;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Rows;

namespace DynaCluster.Simulation.Checkers;

/// <summary>
/// Compares what a node's row cache returns with what its stores hold. In the simulator no write can come between a
/// request's read and its fill, so this check also reads like a thread that is preempted before it fills. It keeps
/// comparing keys that a split or a deleted table has removed, which no request reads any more.
/// </summary>
internal sealed class RowCacheCheck(SimulatedCluster cluster, SimulatedNode node)
{
    private const int WatchedKeysMax = 32;
    private const int PauseMillisecondsMax = 400;

    private readonly Queue<(uint Group, byte[] Key)> _watched = [];

    private Random Random => cluster.World.Random;

    public async Task RunAsync(Func<bool> isOver)
    {
        while (!isOver())
        {
            using IStorageCursor? preempted = BeginFill();
            await Task.Delay(TimeSpan.FromMilliseconds(Random.Next(1, PauseMillisecondsMax)), cluster.World.Time);
            preempted?.Dispose();
            foreach ((uint group, byte[] key) in _watched)
            {
                if (Find(group) is var (state, store))
                {
                    Compare(state, store, key);
                }
            }
        }
    }

    private static (byte[] Low, byte[] High) PartitionOf(byte[] key)
    {
        byte[] low = key[..(sizeof(uint) + KeyCodec.PartitionOf(key).Length)];
        return (low, KeyCodec.PrefixEnd(low));
    }

    private static List<string> ReadAll(IStorageCursor cursor)
    {
        List<string> rows = [];
        while (cursor.MoveNext())
        {
            rows.Add($"{Convert.ToHexString(cursor.Key)}={Convert.ToHexString(cursor.Value)}");
        }

        return rows;
    }

    /// <returns>Null if the node has no open and intact replica of the group.</returns>
    private (PartitionState State, MemoryEngine Store)? Find(uint group)
        => node.Serving is { Host: { } host } life && host.Open.Find(group) is { } replica
            && life.Engines.GetValueOrDefault(group) is { DamagedFamily: null } store
            ? (replica.State, store)
            : null;

    /// <summary>Reads the partition of a random item, and watches that item from now on.</summary>
    private IStorageCursor? BeginFill()
    {
        uint group = cluster.Groups[Random.Next(cluster.Groups.Count)];
        if (Find(group) is not var (state, store) || store.PickKey(ColumnFamily.Items, Random) is not { } key)
        {
            return null;
        }

        _watched.Enqueue((group, key));
        if (_watched.Count > WatchedKeysMax)
        {
            _watched.Dequeue();
        }

        (byte[] low, byte[] high) = PartitionOf(key);
        state.Rows.Read(key)?.Dispose();
        IStorageCursor cursor = state.Rows.OpenFilling(ColumnFamily.Items, low, high, Random.Next(2) == 0, default);
        ReadAll(cursor);
        return cursor;
    }

    private void Compare(PartitionState state, MemoryEngine store, byte[] key)
    {
        using PooledValue? item = state.Rows.Read(key, fills: false);
        bool isEqual = store.Get(ColumnFamily.Items, key) is { } value
            ? item is not null && item.Memory.Span.SequenceEqual(value)
            : item is null;

        (byte[] low, byte[] high) = PartitionOf(key);
        using CachedCursor? cached = state.Rows.OpenCached(ColumnFamily.Items, low, high, reverse: false);
        if (cached is not null)
        {
            using IStorageCursor cursor = store.OpenCursor(ColumnFamily.Items, low, high, reverse: false);
            (List<string> rows, List<string> stored) = (ReadAll(cached), ReadAll(cursor));
            isEqual &= rows.SequenceEqual(cached.IsCutShort ? stored.Take(rows.Count) : stored);
        }

        if (!isEqual)
        {
            cluster.Found(
                Checker.RowCache,
                $"the row cache of node {node.Number} differs from the store of group {state.Group} at index "
                + $"{state.AppliedIndex}, in the item or the partition of {Convert.ToHexString(key)}");
        }
    }
}
