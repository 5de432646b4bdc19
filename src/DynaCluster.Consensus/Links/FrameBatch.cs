using System.Buffers;
using DynaCluster.Model;

namespace DynaCluster.Consensus.Links;

/// <summary>
/// The frames of one message, stored consecutively in a pooled array. Reference counted: code that keeps part of the
/// batch holds a reference, and the last release returns the array to the pool.
/// </summary>
internal sealed class FrameBatch
{
    private const int FirstBytes = 4 * 1024;

    private readonly RetainedBytes? _retained;
    private byte[] _bytes;
    private int _references = 1;

    /// <param name="retained">Counts the array's bytes while it is rented; null if they are not counted.</param>
    public FrameBatch(int bytes, RetainedBytes? retained = null)
    {
        _bytes = ArrayPool<byte>.Shared.Rent(Math.Max(bytes, FirstBytes));
        _retained = retained;
        retained?.Add(_bytes.Length);
    }

    public int Length { get; private set; }

    /// <summary>The number of frames added. Always 0 for a received batch.</summary>
    public int Frames { get; private set; }

    public Memory<byte> Memory => _bytes.AsMemory(0, Length);

    /// <summary>Reserves space for one more frame. The content of the span is undefined.</summary>
    public Span<byte> AddFrame(int bytes)
    {
        Frames++;
        return Add(bytes);
    }

    /// <summary>Reserves space for more bytes. The content of the span is undefined.</summary>
    public Span<byte> Add(int bytes)
    {
        if (_bytes.Length - Length < bytes)
        {
            Invariant.That(_retained is null); // a received batch is allocated at its final size
            Grow(Length + bytes);
        }

        Span<byte> added = _bytes.AsSpan(Length, bytes);
        Length += bytes;
        return added;
    }

    /// <summary>The bytes added so far, as a writable span.</summary>
    public Span<byte> Written => _bytes.AsSpan(0, Length);

    public void Retain() => Interlocked.Increment(ref _references);

    public void Release()
    {
        int left = Interlocked.Decrement(ref _references);
        Invariant.That(left >= 0);
        if (left == 0)
        {
            _retained?.Remove(_bytes.Length);
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = [];
        }
    }

    private void Grow(int bytes)
    {
        byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(bytes, 2 * _bytes.Length));
        _bytes.AsSpan(0, Length).CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = larger;
    }
}
