using System.Buffers.Binary;
using DynaCluster.Model.Files;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Consensus.Logs.Segments;

/// <summary>
/// Says how far the log is known to be durable, so that a damaged or missing last write is not taken for a torn one.
/// It may lag behind the log, or be missing. Little endian: the log's secret i64, segment number i64, offset i32,
/// CRC32C u32 of those fields.
/// </summary>
internal static class LogEndFile
{
    public const string Name = "end";

    private const int NumberOffset = 8;
    private const int EndOffset = 16;
    private const int ChecksumOffset = 20;
    private const int Bytes = 24;

    /// <returns>Null if the file is missing or torn, or belongs to another log.</returns>
    public static FramePosition? Read(string folder, long secret)
    {
        string path = Path.Combine(folder, Name);
        ReadOnlySpan<byte> bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
        return bytes.Length == Bytes && BinaryPrimitives.ReadInt64LittleEndian(bytes) == secret
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..])
                == SegmentFrame.Checksum(bytes[..ChecksumOffset])
            ? new FramePosition(
                secret, BinaryPrimitives.ReadInt64LittleEndian(bytes[NumberOffset..]),
                BinaryPrimitives.ReadInt32LittleEndian(bytes[EndOffset..]))
            : null;
    }

    /// <summary>Overwrites the file in place, which needs no disk space after the first time.</summary>
    /// <param name="end">Everything before it must be durable.</param>
    public static void Write(string folder, in FramePosition end)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, end.Secret);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[NumberOffset..], end.Number);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[EndOffset..], end.Offset);
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes[ChecksumOffset..], SegmentFrame.Checksum(bytes[..ChecksumOffset]));
        using SafeFileHandle file = File.OpenHandle(
            Path.Combine(folder, Name), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        bool isNew = RandomAccess.GetLength(file) == 0;
        RandomAccess.Write(file, bytes, 0);
        DurableFile.Sync(file);
        if (isNew)
        {
            DurableFile.SyncFolder(folder);
        }
    }
}
