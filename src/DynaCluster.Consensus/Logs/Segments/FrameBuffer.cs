using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>The buffer in which a frame or segment header is assembled for a single write.</summary>
internal sealed class FrameBuffer
{
    /// <summary>The largest buffer for assembling a commit that is kept for the next commit.</summary>
    private const int LogFrameKeptBytesMax = 2 * 1024 * 1024;

    private byte[] _bytes = new byte[Limits.LogPageBytes];
    private int _head;

    public int Length { get; private set; }

    /// <summary>The frame without its padding.</summary>
    public Span<byte> Frame => _bytes.AsSpan(0, Length);

    public ReadOnlySpan<byte> Operations => _bytes.AsSpan(_head, Length - _head);

    /// <param name="head">The number of bytes to reserve for the header.</param>
    public void Begin(int head)
    {
        if (_bytes.Length > LogFrameKeptBytesMax)
        {
            _bytes = new byte[Limits.LogPageBytes]; // do not keep the memory of one large commit forever
        }

        (_head, Length) = (head, head);
    }

    public void Add(SegmentOperation kind, in LogOperation operation)
    {
        ReadOnlySpan<byte> value = operation.Bytes.Span;
        SegmentOperations.WriteHead(Take(SegmentOperations.HeadBytes), kind, operation, value.Length);
        value.CopyTo(Take(value.Length));
    }

    public void AddEncrypted(in LogOperation append, GcmCipher cipher)
    {
        int length = append.Bytes.Length + GcmCipher.OverheadBytes;
        SegmentOperations.WriteHead(Take(SegmentOperations.HeadBytes), SegmentOperation.Append, append, length);
        LogRecord.Encrypt(append.Bytes.Span, append.Group, append.Index, cipher, Take(length));
    }

    /// <summary>Adds the description of a group or a segment to a segment header.</summary>
    public void Add(SegmentOperation kind, uint group, long index, long value)
    {
        var operation = new LogOperation(default, group, index, default, default);
        SegmentOperations.WriteHead(Take(SegmentOperations.HeadBytes), kind, operation, sizeof(long));
        BinaryPrimitives.WriteInt64LittleEndian(Take(sizeof(long)), value);
    }

    /// <summary>
    /// Returns the frame, padded with zeros to the end of its last page in the file. The operating system then does not
    /// need to read that page's old content from the disk.
    /// </summary>
    public ReadOnlySpan<byte> Fill(int offset)
    {
        int length = Length;
        int rest = -(offset + length) & (Limits.LogPageBytes - 1);
        Take(rest).Clear();
        Length = length;
        return _bytes.AsSpan(0, length + rest);
    }

    private Span<byte> Take(int count)
    {
        int length = checked(Length + count);
        if (length > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(length, 2 * _bytes.Length));
        }

        Span<byte> taken = _bytes.AsSpan(Length, count);
        Length = length;
        return taken;
    }
}
