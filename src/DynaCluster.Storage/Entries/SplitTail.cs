using System.Buffers.Binary;

namespace DynaCluster.Storage.Entries;

/// <summary>
/// The end of a split entry. The parent's entry contains the child's, which a copy of the parent's state applies in its
/// place. Little-endian:
/// <code>
/// index i64 | range epoch u64 | low hash u64 | high hash u64 | length u32 | the child's entry | description
/// </code>
/// </summary>
public readonly ref struct SplitTail(ReadOnlySpan<byte> bytes)
{
    private const int ChildLengthAt = 4 * sizeof(long);
    private const int ChildAt = ChildLengthAt + sizeof(int);
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>The only log index at which the entry is accepted.</summary>
    public long Index => BinaryPrimitives.ReadInt64LittleEndian(_bytes);

    /// <summary>The range after the split. Both bounds are inclusive.</summary>
    public (ulong Epoch, ulong Low, ulong High) Range => (
        BinaryPrimitives.ReadUInt64LittleEndian(_bytes[8..]), BinaryPrimitives.ReadUInt64LittleEndian(_bytes[16..]),
        BinaryPrimitives.ReadUInt64LittleEndian(_bytes[24..]));

    /// <summary>Empty in the child's own entry.</summary>
    public ReadOnlySpan<byte> ChildEntry
        => _bytes.Slice(ChildAt, BinaryPrimitives.ReadInt32LittleEndian(_bytes[ChildLengthAt..]));

    /// <summary>The data that a node needs to create the child's replica. It is opaque to this project.</summary>
    public ReadOnlySpan<byte> Description => _bytes[(ChildAt + ChildEntry.Length)..];

    public static byte[] Encode(
        long index, (ulong Epoch, ulong Low, ulong High) range, byte[] child, byte[] description)
    {
        Span<byte> head = stackalloc byte[ChildAt];
        BinaryPrimitives.WriteInt64LittleEndian(head, index);
        BinaryPrimitives.WriteUInt64LittleEndian(head[8..], range.Epoch);
        BinaryPrimitives.WriteUInt64LittleEndian(head[16..], range.Low);
        BinaryPrimitives.WriteUInt64LittleEndian(head[24..], range.High);
        BinaryPrimitives.WriteInt32LittleEndian(head[ChildLengthAt..], child.Length);
        return [.. head, .. child, .. description];
    }
}
