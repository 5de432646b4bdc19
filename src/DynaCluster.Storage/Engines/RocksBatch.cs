using DynaCluster.Model.Encryption;
using DynaCluster.Storage.Engines.Gaps;

namespace DynaCluster.Storage.Engines;

/// <summary>Writes mutations directly into a native RocksDB batch, so they are copied only once.</summary>
internal sealed unsafe class RocksBatch(RocksEngine engine) : StorageBatch
{
    private readonly List<DeletedRange> _deletedRanges = [];

    public RocksEngine Engine => engine;

    public PutKeys ItemKeys { get; } = new();

    public PutKeys IndexKeys { get; } = new();

    /// <summary>The number of items and index entries that the batch deletes one by one.</summary>
    public int Deletions { get; private set; }

    /// <summary>The native batch; 0 after disposal.</summary>
    public nint Handle { get; private set; } = RocksNative.rocksdb_writebatch_create();

    public IReadOnlyList<DeletedRange> DeletedRanges => _deletedRanges;

    public override void Dispose()
    {
        if (Handle != 0)
        {
            RocksNative.rocksdb_writebatch_destroy(Handle);
            Handle = 0;
        }
    }

    protected override void AddPut(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        ObjectDisposedException.ThrowIf(Handle == 0, this);
        KeysOf(family)?.Add(key);
        if (engine.Cipher is not { } cipher)
        {
            AddStored(family, key, value);
            return;
        }

        byte[] storedKey = cipher.EncryptKey(family, key);
        using PooledValue stored = new(value.Length + GcmCipher.OverheadBytes);
        cipher.EncryptValue(storedKey, value, stored.Content);
        AddStored(family, storedKey, stored.Content);
    }

    private PutKeys? KeysOf(ColumnFamily family)
        => family == ColumnFamily.Items ? ItemKeys : family == ColumnFamily.LocalIndex ? IndexKeys : null;

    private void AddStored(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        fixed (byte* keyBytes = key, valueBytes = value)
        {
            RocksNative.rocksdb_writebatch_put_cf(
                Handle, engine.Family(family), keyBytes, (nuint)key.Length, valueBytes, (nuint)value.Length);
        }
    }

    protected override void AddDelete(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(Handle == 0, this);
        Deletions += KeysOf(family) is null ? 0 : 1;
        key = StoreCipher.Stored(engine.Cipher, family, key);
        fixed (byte* bytes = key)
        {
            RocksNative.rocksdb_writebatch_delete_cf(Handle, engine.Family(family), bytes, (nuint)key.Length);
        }
    }

    protected override void AddDeleteRange(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        ObjectDisposedException.ThrowIf(Handle == 0, this);
        _deletedRanges.Add(new DeletedRange(family, low.ToArray(), high.ToArray()));
        low = StoreCipher.Stored(engine.Cipher, family, low);
        high = StoreCipher.Stored(engine.Cipher, family, high);
        fixed (byte* lowBytes = low, highBytes = high)
        {
            RocksNative.rocksdb_writebatch_delete_range_cf(
                Handle, engine.Family(family), lowBytes, (nuint)low.Length, highBytes, (nuint)high.Length);
        }
    }

    protected override void ClearMutations()
    {
        RocksNative.rocksdb_writebatch_clear(Handle);
        _deletedRanges.Clear();
        ItemKeys.Clear();
        IndexKeys.Clear();
        Deletions = 0;
    }
}
