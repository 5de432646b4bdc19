using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>Reads a segment from front to back through one buffer.</summary>
internal sealed class SegmentWindow(SafeFileHandle file, int capacity)
{
    /// <summary>The number of bytes read from the file at a time.</summary>
    public const int Bytes = 256 * 1024;

    private byte[] _buffer = [];
    private int _filled;
    private int _start;

    public int Capacity => capacity;

    /// <summary>
    /// Returns the bytes at an offset, or fewer if the file ends early. They are valid until the next call.
    /// </summary>
    public ReadOnlySpan<byte> At(int offset, int count)
    {
        if (offset < _start || offset + count > _start + _filled)
        {
            Fill(offset, count);
        }

        int from = offset - _start;
        return _buffer.AsSpan(from, Math.Max(0, Math.Min(count, _filled - from)));
    }

    private void Fill(int offset, int count)
    {
        if (_buffer.Length < count)
        {
            _buffer = new byte[Math.Max(count, Bytes)];
        }

        (_start, _filled) = (offset, 0);
        int wanted = Math.Min(_buffer.Length, capacity - offset);
        while (_filled < wanted
            && RandomAccess.Read(file, _buffer.AsSpan(_filled, wanted - _filled), offset + _filled) is > 0 and var read)
        {
            _filled += read;
        }
    }
}
