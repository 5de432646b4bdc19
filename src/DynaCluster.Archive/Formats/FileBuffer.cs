using System.Buffers;

namespace DynaCluster.Archive.Formats;

/// <summary>Holds a file that is about to be stored, in pooled memory. A new large array for each file would cost page
/// faults and a full garbage collection.</summary>
internal sealed class FileBuffer : IBufferWriter<byte>
{
    private byte[] _bytes = [];
    private int _length;

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    public void Advance(int count) => _length += count;

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        int needed = _length + Math.Max(1, sizeHint);
        if (needed > _bytes.Length)
        {
            byte[] larger = ArrayPool<byte>.Shared.Rent(needed);
            Written.CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = larger;
        }

        return _bytes.AsMemory(_length);
    }

    /// <summary>Empties the buffer and returns its memory. Call this only after the file has been stored, never in a
    /// finally block: a canceled call of the store may still be reading it.</summary>
    public void Recycle()
    {
        ArrayPool<byte>.Shared.Return(_bytes);
        (_bytes, _length) = ([], 0);
    }
}
