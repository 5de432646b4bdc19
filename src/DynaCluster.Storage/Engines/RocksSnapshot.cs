namespace DynaCluster.Storage.Engines;

/// <summary>A RocksDB snapshot, and the read options that refer to it.</summary>
internal sealed class RocksSnapshot : IStorageSnapshot
{
    private readonly RocksEngine _engine;
    private readonly nint _snapshot;
    private nint _options;

    public RocksSnapshot(RocksEngine engine)
    {
        engine.CursorOpened();
        _engine = engine;
        _snapshot = RocksNative.rocksdb_create_snapshot(engine.Handle);
        _options = RocksNative.rocksdb_readoptions_create();
        RocksNative.rocksdb_readoptions_set_snapshot(_options, _snapshot);
    }

    public PooledValue? Read(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(_options == 0, this);
        return _engine.Read(family, key, _options);
    }

    public void Dispose()
    {
        if (_options == 0)
        {
            return;
        }

        RocksNative.rocksdb_readoptions_destroy(_options);
        RocksNative.rocksdb_release_snapshot(_engine.Handle, _snapshot);
        _options = 0;
        _engine.CursorClosed();
    }
}
