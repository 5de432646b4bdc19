using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Rows;

/// <summary>
/// Divides the caches' memory. The codes of vectors take up to half of it, and the row cache up to half of the rest.
/// The block cache has all that these two do not use. Thread-safe.
/// </summary>
public sealed class CacheShares : IDisposable
{
    private readonly RocksResources _blocks;
    private readonly Lock _lending = new();
    private long _vectorBytes;
    private long _rowBytes;

    public CacheShares(RocksResources blocks, bool cachesRows, Random random)
    {
        _blocks = blocks;
        Rows = cachesRows ? new RowCache(blocks.CacheBytes / 2, random, bytes => Lend(ref _rowBytes, bytes)) : null;
    }

    /// <summary>Null if the row cache is off.</summary>
    public RowCache? Rows { get; }

    public long VectorBytesMax => _blocks.CacheBytes / 2;

    /// <summary>Calls must not overlap.</summary>
    /// <param name="bytes">What the codes of vectors use now.</param>
    public void LendToVectors(long bytes)
    {
        Rows?.Resize((_blocks.CacheBytes - bytes) / 2);
        Lend(ref _vectorBytes, bytes);
    }

    public void Dispose() => Rows?.Dispose();

    private void Lend(ref long share, long bytes)
    {
        lock (_lending)
        {
            share = bytes;
            _blocks.LendCache(_vectorBytes + _rowBytes);
        }
    }
}
