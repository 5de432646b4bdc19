using System.Buffers.Binary;
using System.Text.Unicode;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Model.Items;

/// <summary>Checks that bytes from another cluster are an item as <see cref="ItemWriter"/> would have written it.
/// </summary>
public static class ItemValidator
{
    public static bool IsItem(ReadOnlySpan<byte> item)
    {
        try
        {
            return item is [(byte)AttributeType.Map, ..] && TryReadValue(ref item, depth: 0) && item.IsEmpty;
        }
        catch (Exception e) when (e is IndexOutOfRangeException or ArgumentException or InvalidDataException
            or OverflowException)
        {
            return false; // a length points outside the bytes
        }
    }

    private static bool TryReadValue(ref ReadOnlySpan<byte> rest, int depth)
    {
        AttributeView value = new(rest);
        rest = rest[value.Encoded.Length..];
        return value.Type switch
        {
            AttributeType.None => false,
            AttributeType.Null => true,
            AttributeType.Bool => value.Encoded[1] <= 1,
            AttributeType.Number or AttributeType.String or AttributeType.Binary => IsScalar(value.Type, value.Bytes),
            _ => depth <= Limits.NestingDepthMax && HasElements(value, depth),
        };
    }

    private static bool HasElements(AttributeView container, int depth)
    {
        ReadOnlySpan<byte> rest = container.Encoded[ItemFormat.ContainerHeaderLength..];
        ReadOnlySpan<byte> previous = default;
        uint count = BinaryPrimitives.ReadUInt32LittleEndian(container.Encoded[5..]);
        bool hasValues = container.Type is AttributeType.Map or AttributeType.List;
        AttributeType sorted = container.Type switch
        {
            AttributeType.NumberSet => AttributeType.Number,
            AttributeType.BinarySet => AttributeType.Binary,
            _ => AttributeType.String,
        };
        for (uint i = 0; i < count; i++)
        {
            if (container.Type != AttributeType.List)
            {
                ReadOnlySpan<byte> member = rest.Slice(ItemFormat.ReadVarint(rest, out int length), length);
                rest = rest[(ItemFormat.ReadVarint(rest, out _) + length)..];
                if (!IsScalar(sorted, member) || (i > 0 && member.SequenceCompareTo(previous) <= 0))
                {
                    return false;
                }

                previous = member;
            }

            if (hasValues && !TryReadValue(ref rest, depth + 1))
            {
                return false;
            }
        }

        return rest.IsEmpty && (hasValues || count > 0);
    }

    private static bool IsScalar(AttributeType type, ReadOnlySpan<byte> bytes) => type switch
    {
        AttributeType.String => Utf8.IsValid(bytes),
        AttributeType.Number => IsNumber(bytes),
        _ => true,
    };

    private static bool IsNumber(ReadOnlySpan<byte> encoded)
    {
        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        Span<byte> again = stackalloc byte[NumberCodec.EncodedLengthMax];
        return NumberCodec.TryParse(text[..NumberCodec.Format(encoded, text)], again, out int length)
            == NumberFault.None
            && again[..length].SequenceEqual(encoded);
    }
}
