using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace DynaCluster.Model.Items;

/// <summary>
/// The single item encoding, used everywhere from JSON request parsing to the disk.
/// <code>
/// value  := tag(u8 = AttributeType) payload
/// Null   := nothing            Bool := u8 (0, 1)
/// Number, String, Binary := varint length, bytes (a number's bytes are NumberCodec's, so memcmp is numeric order)
/// List   := u32 body length, u32 count, values
/// Map    := u32 body length, u32 count, { varint name length, name (UTF-8), value } ascending by name, names unique
/// Sets   := u32 body length, u32 count, { varint length, bytes } ascending, unique
/// </code>
/// Integers are little-endian; a varint is LEB128 of at most five bytes; the body length counts what follows the count.
/// An item is a Map value with its tag. Equal items have equal bytes. Views do not validate the bytes, because only
/// ItemWriter produces them.
/// </summary>
public static class ItemFormat
{
    /// <summary>Tag, body length and count of a list, map or set.</summary>
    public const int ContainerHeaderLength = 9;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int ReadVarint(ReadOnlySpan<byte> source, out int value)
    {
        value = source[0];
        return value < 0x80 ? 1 : ReadLongVarint(source, out value);
    }

    private static int ReadLongVarint(ReadOnlySpan<byte> source, out int value)
    {
        uint result = source[0] & 0x7Fu;
        int shift = 7;
        for (int i = 1; i < 5; i++)
        {
            uint part = source[i];
            result |= (part & 0x7F) << shift;
            if (part < 0x80)
            {
                value = checked((int)result);
                return i + 1;
            }

            shift += 7;
        }

        throw new InvalidDataException("A length field in an encoded item is longer than five bytes.");
    }

    public static int WriteVarint(Span<byte> target, int value)
    {
        uint rest = (uint)value;
        int i = 0;
        while (rest >= 0x80)
        {
            target[i++] = (byte)((rest & 0x7F) | 0x80);
            rest >>= 7;
        }

        target[i++] = (byte)rest;
        return i;
    }

    /// <summary>The length in bytes of the value that begins at <paramref name="source"/>[0], tag included.</summary>
    public static int ValueLength(ReadOnlySpan<byte> source)
    {
        switch ((AttributeType)source[0])
        {
            case AttributeType.Null:
                return 1;
            case AttributeType.Bool:
                return 2;
            case AttributeType.Number or AttributeType.String or AttributeType.Binary:
                return 1 + ReadVarint(source[1..], out int length) + length;
            case >= AttributeType.List and <= AttributeType.BinarySet:
                return checked(ContainerHeaderLength + (int)BinaryPrimitives.ReadUInt32LittleEndian(source[1..]));
            default:
                throw new InvalidDataException($"An encoded item contains the unknown tag {source[0]}.");
        }
    }
}
