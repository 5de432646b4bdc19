using System.Buffers.Binary;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>
/// A segment's header, little endian: magic u64, format u32, length of the operations u32, number i64, secret i64,
/// CRC32C u32 of those fields and the operations, zero u32. The operations describe the log when the segment was
/// started: each group's first and last entry and its metadata, and which earlier segments have live entries.
/// </summary>
/// <param name="Number">Increases with each segment that is started.</param>
/// <param name="Secret">A random value chosen when the log is created; the same in all its segments.</param>
internal sealed record SegmentHead(long Number, long Secret, byte[] Operations)
{
    public const int Format = 1;
    public const int FixedBytes = 40;

    private const ulong Magic = 0x31474F4C_414E5944; // DYNALOG1
    private const int FormatOffset = 8;
    private const int LengthOffset = 12;
    private const int NumberOffset = 16;
    private const int SecretOffset = 24;
    private const int ChecksumOffset = 32;

    /// <summary>Where the first frame begins.</summary>
    public int End => SegmentFrame.Align(FixedBytes + Operations.Length);

    /// <summary>Writes the fixed fields in front of the operations, which are already in the buffer.</summary>
    public static void Seal(Span<byte> head, long number, long secret)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(head, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(head[FormatOffset..], Format);
        BinaryPrimitives.WriteInt32LittleEndian(head[LengthOffset..], head.Length - FixedBytes);
        BinaryPrimitives.WriteInt64LittleEndian(head[NumberOffset..], number);
        BinaryPrimitives.WriteInt64LittleEndian(head[SecretOffset..], secret);
        BinaryPrimitives.WriteUInt64LittleEndian(head[ChecksumOffset..], 0);
        BinaryPrimitives.WriteUInt32LittleEndian(head[ChecksumOffset..], SegmentFrame.Checksum(head));
    }

    /// <returns>Null if the segment has no intact header.</returns>
    /// <exception cref="LogStoreException">The segment has a newer format.</exception>
    public static SegmentHead? Read(SegmentWindow window, string path)
    {
        ReadOnlySpan<byte> head = window.At(0, FixedBytes);
        if (head.Length < FixedBytes || BinaryPrimitives.ReadUInt64LittleEndian(head) != Magic)
        {
            return null;
        }

        int format = BinaryPrimitives.ReadInt32LittleEndian(head[FormatOffset..]);
        if (format > Format)
        {
            throw LogStoreException.NewerFormat($"the log segment {path}", format, Format);
        }

        int length = BinaryPrimitives.ReadInt32LittleEndian(head[LengthOffset..]);
        if (length < 0 || length > window.Capacity - FixedBytes)
        {
            return null;
        }

        byte[] whole = window.At(0, FixedBytes + length).ToArray();
        uint checksum = BinaryPrimitives.ReadUInt32LittleEndian(whole.AsSpan(ChecksumOffset));
        BinaryPrimitives.WriteUInt32LittleEndian(whole.AsSpan(ChecksumOffset), 0);
        return whole.Length < FixedBytes + length || checksum != SegmentFrame.Checksum(whole)
            ? null
            : new SegmentHead(
                BinaryPrimitives.ReadInt64LittleEndian(whole.AsSpan(NumberOffset)),
                BinaryPrimitives.ReadInt64LittleEndian(whole.AsSpan(SecretOffset)),
                whole[FixedBytes..]);
    }
}
