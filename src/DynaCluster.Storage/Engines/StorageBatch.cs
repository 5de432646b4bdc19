namespace DynaCluster.Storage.Engines;

/// <summary>
/// The ordered mutations of one atomic write. Created by the engine that writes it, and reusable after Clear. Keys and
/// values are copied immediately. Not thread-safe.
/// </summary>
public abstract class StorageBatch : IDisposable
{
    /// <summary>Bytes of keys and values added since the last Clear.</summary>
    public long Bytes { get; private set; }

    public int Count { get; private set; }

    /// <summary>If true, the writer compacts the deleted ranges itself, so that no flush waits for that.</summary>
    public bool DefersCompaction { get; set; }

    public void Put(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Add(key.Length + value.Length);
        AddPut(family, key, value);
    }

    public void Delete(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        Add(key.Length);
        AddDelete(family, key);
    }

    /// <summary>Deletes [low, high).</summary>
    public void DeleteRange(ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        Add(low.Length + high.Length);
        AddDeleteRange(family, low, high);
    }

    public void Clear()
    {
        Bytes = 0;
        Count = 0;
        DefersCompaction = false;
        ClearMutations();
    }

    public abstract void Dispose();

    protected abstract void AddPut(ColumnFamily family, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    protected abstract void AddDelete(ColumnFamily family, ReadOnlySpan<byte> key);

    protected abstract void AddDeleteRange(
        ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high);

    protected abstract void ClearMutations();

    private void Add(int bytes)
    {
        Bytes += bytes;
        Count++;
    }
}
