using System.Buffers;
using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Text;
using System.Text.Unicode;

namespace DynaCluster.Router.Dax;

/// <summary>The uses of CBOR that the DAX protocol repeats.</summary>
internal static class CborExtensions
{
    private const byte DoubleHead = 0xFB;

    public static CborReader ReaderOf(ReadOnlyMemory<byte> values)
        => new(values, CborConformanceMode.Lax, allowMultipleRootLevelValues: true);

    public static CborWriter NewWriter() => new(CborConformanceMode.Lax, allowMultipleRootLevelValues: true);

    /// <summary>Whether a reader has thrown this because of its input.</summary>
    public static bool IsMalformed(Exception failure)
        => failure is CborContentException or InvalidOperationException or OverflowException;

    public static bool TryReadNull(this CborReader reader)
    {
        bool isNull = reader.PeekState() == CborReaderState.Null;
        if (isNull)
        {
            reader.ReadNull();
        }

        return isNull;
    }

    /// <returns>False at the end of an array or map, which is then read.</returns>
    public static bool HasNext(this CborReader reader)
    {
        switch (reader.PeekState())
        {
            case CborReaderState.EndArray:
                reader.ReadEndArray();
                return false;
            case CborReaderState.EndMap:
                reader.ReadEndMap();
                return false;
            default:
                return true;
        }
    }

    /// <returns>Empty for null.</returns>
    public static ReadOnlyMemory<byte> ReadBytesOrNull(this CborReader reader)
        => reader.TryReadNull() ? default : reader.ReadDefiniteLengthByteString();

    public static ReadOnlyMemory<byte> ReadUtf8(this CborReader reader)
        => CheckUtf8(reader.ReadDefiniteLengthTextStringBytes());

    /// <summary>Clients send names as text in some places and as bytes in others.</summary>
    public static ReadOnlyMemory<byte> ReadName(this CborReader reader)
        => reader.PeekState() == CborReaderState.ByteString
            ? CheckUtf8(reader.ReadDefiniteLengthByteString())
            : reader.ReadUtf8();

    /// <summary>Clients send a Boolean in some places, and 0 or 1 in others.</summary>
    public static bool ReadFlag(this CborReader reader)
        => reader.PeekState() == CborReaderState.Boolean ? reader.ReadBoolean() : reader.ReadInt32() != 0;

    public static ReadOnlyMemory<byte> CheckUtf8(ReadOnlyMemory<byte> text)
        => Utf8.IsValid(text.Span) ? text : throw new CborContentException("A text is not valid UTF-8.");

    public static void WriteUtf8(this CborWriter writer, ReadOnlySpan<byte> text)
    {
        char[] chars = ArrayPool<char>.Shared.Rent(text.Length);
        writer.WriteTextString(chars.AsSpan(0, Encoding.UTF8.GetChars(text, chars)));
        ArrayPool<char>.Shared.Return(chars);
    }

    /// <summary>The writer's own method picks the shortest form, and some clients read only this one.</summary>
    public static void WriteFloat64(this CborWriter writer, double value)
    {
        Span<byte> encoded = stackalloc byte[1 + sizeof(double)];
        encoded[0] = DoubleHead;
        BinaryPrimitives.WriteDoubleBigEndian(encoded[1..], value);
        writer.WriteEncodedValue(encoded);
    }

    /// <summary>Writes the values of another writer and further bytes as one byte string, and resets that writer.
    /// </summary>
    public static void WriteEmbedded(this CborWriter writer, CborWriter values, ReadOnlySpan<byte> tail = default)
    {
        byte[] bytes = ArrayPool<byte>.Shared.Rent(values.BytesWritten + tail.Length);
        int length = values.BytesWritten == 0 ? 0 : values.Encode(bytes);
        tail.CopyTo(bytes.AsSpan(length));
        writer.WriteByteString(bytes.AsSpan(0, length + tail.Length));
        ArrayPool<byte>.Shared.Return(bytes);
        values.Reset();
    }
}
