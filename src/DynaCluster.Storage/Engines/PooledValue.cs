using System.Buffers;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// A value read into pooled memory. Dispose it after its last use to return the memory to the pool; otherwise the
/// garbage collector reclaims it.
/// </summary>
public sealed class PooledValue : IDisposable
{
    private byte[]? _array;

    public PooledValue(ReadOnlySpan<byte> value)
    {
        _array = ArrayPool<byte>.Shared.Rent(value.Length);
        Length = value.Length;
        value.CopyTo(_array);
    }

    public int Length { get; }

    public ReadOnlyMemory<byte> Memory
        => _array.AsMemory(0, _array is null ? throw new ObjectDisposedException(nameof(PooledValue)) : Length);

    public void Dispose()
    {
        if (_array is { } array)
        {
            _array = null;
            ArrayPool<byte>.Shared.Return(array);
        }
    }
}
