using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Expiry;

/// <summary>
/// A group's progress in creating expiry entries for items that existed before TTL was enabled. On-disk format,
/// little-endian and pinned by a test:
/// <code>format u8 = 1 | finished u8 | generation u32 | storage key of the last item scanned</code>
/// </summary>
internal sealed record BackfillMark(uint Generation, bool IsFinished, ReadOnlyMemory<byte> LastKey)
{
    private const byte Format = 1;
    private const int FinishedAt = 1;
    private const int GenerationAt = 2;
    private const int KeyAt = GenerationAt + sizeof(uint);

    public static byte[] Key(uint table) => MetaKeys.Of(RecordKind.ExpiryBackfill, table);

    /// <param name="stored">The stored mark; null if there is none.</param>
    /// <returns>A mark at the start of the table if none is stored for this generation.</returns>
    public static BackfillMark Decode(ReadOnlyMemory<byte>? stored, uint generation)
    {
        if (stored is not { } bytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes.Span[GenerationAt..]) != generation)
        {
            return new BackfillMark(generation, false, default);
        }

        Invariant.That(bytes.Span[0] == Format);
        return new BackfillMark(generation, bytes.Span[FinishedAt] != 0, bytes[KeyAt..]);
    }

    public byte[] Encode()
    {
        byte[] bytes = new byte[KeyAt + LastKey.Length];
        bytes[0] = Format;
        bytes[FinishedAt] = IsFinished ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(GenerationAt), Generation);
        LastKey.Span.CopyTo(bytes.AsSpan(KeyAt));
        return bytes;
    }
}
