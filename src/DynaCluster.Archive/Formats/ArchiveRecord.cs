using System.Buffers;
using System.Buffers.Binary;

namespace DynaCluster.Archive.Formats;

/// <summary>
/// An item or a change in an archive file. Fields that a kind of file does not need are empty or 0. Little-endian:
/// <code>log index i64 | commit time u64 | three lengths i32 | key | old image | new image</code>
/// </summary>
/// <param name="Key">The storage key without the table id. A journal file has the <see cref="LateStamp"/> in its place,
/// because the images contain the key.</param>
/// <param name="New">The encoded item; empty if it does not exist.</param>
public readonly record struct ArchiveRecord(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> New)
{
    private const int HeaderBytes = (2 * sizeof(long)) + (3 * sizeof(int));

    public ReadOnlyMemory<byte> Old { get; init; }

    public long Index { get; init; }

    public ulong Time { get; init; }

    /// <summary>Of a record in a journal file: the time of the change's version timestamp, if that is after its commit
    /// time. It is 0 otherwise, and in the files of versions that did not store it.</summary>
    public ulong LateStamp
    {
        get => Key.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(Key.Span) : 0;
        init
        {
            byte[] bytes = value == 0 ? [] : new byte[sizeof(ulong)];
            _ = BinaryPrimitives.TryWriteUInt64LittleEndian(bytes, value); // 0 takes no space
            Key = bytes;
        }
    }

    /// <summary>Of a record in a journal file: the write has changed nothing, and the old image only gives the key. The
    /// log index is stored inverted, so that every reader which does not ask for such records skips them.</summary>
    public bool IsUnchanged => Index < 0;

    /// <summary>Of a record in a journal file.</summary>
    public long LogIndex => IsUnchanged ? ~Index : Index;

    public int Length => HeaderBytes + Key.Length + Old.Length + New.Length;

    /// <param name="keyed">An encoded map with the item's key attributes.</param>
    public static ArchiveRecord OfUnchanged(byte[] keyed, long logIndex, ulong time)
        => new(default, default) { Old = keyed, Index = ~logIndex, Time = time };

    /// <summary>Reads the record at the start of the bytes, and points into them.</summary>
    public static ArchiveRecord Read(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlySpan<byte> header = bytes.Span;
        int key = BinaryPrimitives.ReadInt32LittleEndian(header[16..]);
        int old = BinaryPrimitives.ReadInt32LittleEndian(header[20..]);
        int item = BinaryPrimitives.ReadInt32LittleEndian(header[24..]);
        return new ArchiveRecord(bytes.Slice(HeaderBytes, key), bytes.Slice(HeaderBytes + key + old, item))
        {
            Old = bytes.Slice(HeaderBytes + key, old),
            Index = BinaryPrimitives.ReadInt64LittleEndian(header),
            Time = BinaryPrimitives.ReadUInt64LittleEndian(header[8..]),
        };
    }

    public void Write(IBufferWriter<byte> target)
    {
        Span<byte> header = target.GetSpan(HeaderBytes);
        BinaryPrimitives.WriteInt64LittleEndian(header, Index);
        BinaryPrimitives.WriteUInt64LittleEndian(header[8..], Time);
        BinaryPrimitives.WriteInt32LittleEndian(header[16..], Key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(header[20..], Old.Length);
        BinaryPrimitives.WriteInt32LittleEndian(header[24..], New.Length);
        target.Advance(HeaderBytes);
        target.Write(Key.Span);
        target.Write(Old.Span);
        target.Write(New.Span);
    }
}
