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
        : this(value.Length) => value.CopyTo(_array);

    /// <summary>Creates an uninitialized value, whose <see cref="Content"/> the engine then fills.</summary>
    internal PooledValue(int length) => (_array, Length) = (ArrayPool<byte>.Shared.Rent(length), length);

    internal Span<byte> Content => _array.AsSpan(0, Length);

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
