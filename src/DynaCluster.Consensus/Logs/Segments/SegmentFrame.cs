using System.Buffers.Binary;
using System.IO.Hashing;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>
/// The frame of one commit, little endian: check u64, length after the header u32, CRC32C of those bytes u32,
/// operations. The check is a hash of the rest of the header, the log's secret, the segment number and the frame's
/// offset, so neither a stale frame in a reused segment nor user data is ever mistaken for a valid frame.
/// </summary>
internal static class SegmentFrame
{
    public const int HeadBytes = 16;

    /// <summary>Frames begin at multiples of this many bytes.</summary>
    public const int Alignment = 8;

    private const int LengthOffset = 8;
    private const int ChecksumOffset = 12;

    /// <summary>Writes the header in front of the operations, which are already in the frame.</summary>
    public static void Seal(Span<byte> frame, in FramePosition position)
    {
        Span<byte> operations = frame[HeadBytes..];
        BinaryPrimitives.WriteInt32LittleEndian(frame[LengthOffset..], operations.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[ChecksumOffset..], Checksum(operations));
        BinaryPrimitives.WriteUInt64LittleEndian(frame, Check(frame[LengthOffset..HeadBytes], position));
    }

    /// <summary>Whether the length field is plausible for a frame. This cheap check rules out most offsets.</summary>
    /// <param name="bytesLeft">The number of bytes from the header to the end of the segment.</param>
    public static bool MayBegin(ReadOnlySpan<byte> head, int bytesLeft)
        => BinaryPrimitives.ReadInt32LittleEndian(head[LengthOffset..]) is > 0 and var length
            && length <= bytesLeft - HeadBytes;

    /// <summary>Whether a valid frame header is here, regardless of how much of the frame reached the disk.</summary>
    /// <param name="length">The length of the operations.</param>
    public static bool IsBegun(ReadOnlySpan<byte> head, in FramePosition position, out int length)
    {
        length = BinaryPrimitives.ReadInt32LittleEndian(head[LengthOffset..]);
        return length > 0
            && BinaryPrimitives.ReadUInt64LittleEndian(head) == Check(head[LengthOffset..HeadBytes], position);
    }

    public static bool IsWhole(ReadOnlySpan<byte> head, ReadOnlySpan<byte> operations)
        => BinaryPrimitives.ReadUInt32LittleEndian(head[ChecksumOffset..]) == Checksum(operations);

    public static int Align(int offset) => (offset + Alignment - 1) & -Alignment;

    internal static uint Checksum(ReadOnlySpan<byte> bytes) => ~Crc32C.Add(uint.MaxValue, bytes);

    private static ulong Check(ReadOnlySpan<byte> lengthAndChecksum, in FramePosition position)
    {
        Span<byte> covered = stackalloc byte[sizeof(long) + sizeof(long) + sizeof(ulong)];
        BinaryPrimitives.WriteInt64LittleEndian(covered, position.Number);
        BinaryPrimitives.WriteInt64LittleEndian(covered[sizeof(long)..], position.Offset);
        lengthAndChecksum.CopyTo(covered[(2 * sizeof(long))..]);
        return XxHash3.HashToUInt64(covered, position.Secret);
    }
}
