using DynaCluster.Model.Errors;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Regions;

/// <summary>A batch from another region returns the items that it prefetched to the pool.</summary>
public sealed class ReplicatedPrefetchTests : IDisposable
{
    private readonly RecordingEngine _engine = new();
    private readonly PartitionState _state;
    private readonly ReplicatedBatchWrite _write;

    public ReplicatedPrefetchTests()
    {
        _state = new PartitionState(1, _engine, TimeProvider.System, faults: null);
        TableDefinition table = SequencerBed.Table();
        byte[] key = NodeItems.StorageKey(table, NodeItems.Key("a"));
        ForeignVersion version = new(key, default, ByteString.Empty);
        _write = new ReplicatedBatchWrite(NodeItems.Target(table, 1), [version], 0);
        _write.Prefetch(_state, new GroupSchemas(_state));
    }

    public void Dispose()
    {
        _state.Dispose();
        _engine.Dispose();
    }

    [Fact]
    public void A_second_prefetch_returns_the_values_of_the_first()
    {
        _write.Prefetch(_state, new GroupSchemas(_state));
        Assert.Throws<ObjectDisposedException>(() => _engine.Values[0].Memory);
    }

    [Fact]
    public void A_rejected_batch_returns_its_values()
    {
        _write.Refuse(ApiErrors.ResourceMissing());
        Assert.Throws<ObjectDisposedException>(() => _engine.Values[0].Memory);
    }

    /// <summary>Finds an item for every key, and keeps the pooled values that it returned.</summary>
    private sealed class RecordingEngine : IStorageEngine
    {
        private readonly MemoryEngine _inner = new();

        public List<PooledValue> Values { get; } = [];

        public long UnflushedBytes => _inner.UnflushedBytes;

        public Action<StoreException>? Failing { get; set; }

        public void Verify(Action<int> pace) => _inner.Verify(pace);

        public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key)
        {
            if (family != ColumnFamily.Items)
            {
                return _inner.Read(family, key);
            }

            Values.Add(new PooledValue("item"u8));
            return Values[^1];
        }

        public byte[]? Get(ColumnFamily family, ReadOnlySpan<byte> key) => _inner.Get(family, key);

        public byte[]? GetFlushed(ColumnFamily family, ReadOnlySpan<byte> key) => _inner.GetFlushed(family, key);

        public void Warm(ColumnFamily family, IReadOnlyList<byte[]> keys) => _inner.Warm(family, keys);

        public IStorageSnapshot OpenSnapshot() => _inner.OpenSnapshot();

        public StorageBatch CreateBatch() => _inner.CreateBatch();

        public void Write(StorageBatch batch) => _inner.Write(batch);

        public IStorageCursor OpenCursor(
            ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse, CursorUse use = default)
            => _inner.OpenCursor(family, low, high, reverse, use);

        public void Flush() => _inner.Flush();

        public CompactionDebt MeasureDebt() => _inner.MeasureDebt();

        public void Checkpoint(string folder) => _inner.Checkpoint(folder);

        public void Dispose() => _inner.Dispose();
    }
}
