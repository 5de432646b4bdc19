using System.Buffers.Binary;
using System.Numerics;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The encoding of one entry in every log store, little endian: format u8, kind u8, zero u16, CRC32C u32, term i64,
/// payload. The checksum covers the group, the index, the rest of the header and the payload, so it also detects an
/// intact record at the wrong position. On an encrypted disk, the payload is encrypted and the checksum covers that.
/// </summary>
public static class LogRecord
{
    public const byte Format = 1;
    public const int HeaderBytes = 16;

    private const byte EncryptedFormat = 2;
    private const int AssociatedBytes = sizeof(uint) + (2 * sizeof(long)) + 1;
    private const int ChecksumOffset = 4;
    private const int TermOffset = 8;

    /// <summary>Writes the header in front of a payload that is already at offset <see cref="HeaderBytes"/>.</summary>
    public static void Seal(Span<byte> record, uint group, long index, long term, LogEntryKind kind)
    {
        Invariant.That(record.Length >= HeaderBytes);
        record[0] = Format;
        record[1] = (byte)kind;
        record[2] = 0;
        record[3] = 0;
        BinaryPrimitives.WriteInt64LittleEndian(record[TermOffset..], term);
        BinaryPrimitives.WriteUInt32LittleEndian(record[ChecksumOffset..], Checksum(record, group, index));
    }

    /// <summary>Encodes an entry as a new record, including its header and checksum.</summary>
    public static byte[] Create(uint group, in LogEntry entry)
    {
        byte[] record = new byte[HeaderBytes + entry.Payload.Length];
        entry.Payload.Span.CopyTo(record.AsSpan(HeaderBytes));
        Seal(record, group, entry.Index, entry.Term, entry.Kind);
        return record;
    }

    /// <summary>Verifies and decodes a record. The entry's payload is a slice of <paramref name="record"/>.</summary>
    /// <exception cref="LogStoreException">The bytes are not what was written for this group and index.</exception>
    public static LogEntry Open(ReadOnlyMemory<byte> record, uint group, long index)
    {
        ReadOnlySpan<byte> bytes = record.Span;
        if (bytes.Length < HeaderBytes)
        {
            throw LogStoreException.Damaged(group, index, "its record is too short");
        }

        if (bytes[0] > Format)
        {
            throw LogStoreException.NewerFormat($"entry {index} of group {group}", bytes[0], Format);
        }

        if (BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != Checksum(bytes, group, index))
        {
            throw LogStoreException.Damaged(group, index, "its checksum does not match");
        }

        return new LogEntry(index, Term(bytes), Kind(bytes), record[HeaderBytes..]);
    }

    public static LogEntryKind Kind(ReadOnlySpan<byte> record) => (LogEntryKind)record[1];

    public static long Term(ReadOnlySpan<byte> record) => BinaryPrimitives.ReadInt64LittleEndian(record[TermOffset..]);

    /// <param name="target">Exactly <see cref="GcmCipher.OverheadBytes"/> longer than the record.</param>
    internal static void Encrypt(ReadOnlySpan<byte> record, uint group, long index, GcmCipher cipher, Span<byte> target)
    {
        record[..HeaderBytes].CopyTo(target);
        target[0] = EncryptedFormat;
        cipher.Encrypt(
            record[HeaderBytes..], Associate(record, group, index, stackalloc byte[AssociatedBytes]),
            target[HeaderBytes..]);
        BinaryPrimitives.WriteUInt32LittleEndian(target[ChecksumOffset..], Checksum(target, group, index));
    }

    /// <inheritdoc cref="Open" path="/exception"/>
    internal static byte[] Decrypt(ReadOnlySpan<byte> stored, uint group, long index, GcmCipher cipher)
    {
        if (stored.Length < HeaderBytes + GcmCipher.OverheadBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(stored[ChecksumOffset..]) != Checksum(stored, group, index))
        {
            throw LogStoreException.Damaged(group, index, "its checksum does not match");
        }

        byte[] record = new byte[stored.Length - GcmCipher.OverheadBytes];
        if (stored[0] != EncryptedFormat || !cipher.TryDecrypt(
            stored[HeaderBytes..], Associate(stored, group, index, stackalloc byte[AssociatedBytes]),
            record.AsSpan(HeaderBytes)))
        {
            throw LogStoreException.Damaged(group, index, $"the key in {NodeKeys.FileName} does not decrypt it");
        }

        Seal(record, group, index, Term(stored), Kind(stored));
        return record;
    }

    /// <summary>Binds an encrypted payload to its group, index, term and kind.</summary>
    private static Span<byte> Associate(ReadOnlySpan<byte> record, uint group, long index, Span<byte> data)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(data, group);
        BinaryPrimitives.WriteInt64LittleEndian(data[sizeof(uint)..], index);
        record[TermOffset..HeaderBytes].CopyTo(data[(sizeof(uint) + sizeof(long))..]);
        data[^1] = record[1];
        return data;
    }

    private static uint Checksum(ReadOnlySpan<byte> record, uint group, long index)
    {
        uint crc = BitOperations.Crc32C(uint.MaxValue, group);
        crc = BitOperations.Crc32C(crc, unchecked((ulong)index));
        crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt32LittleEndian(record));
        return ~Crc32C.Add(crc, record[TermOffset..]);
    }
}
