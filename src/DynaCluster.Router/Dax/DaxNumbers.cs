using System.Formats.Cbor;
using System.Globalization;
using System.Numerics;
using System.Text;
using DynaCluster.Model.Numbers;

namespace DynaCluster.Router.Dax;

/// <summary>
/// DAX's two forms of numbers. An attribute is a CBOR number. A sort key is ±0.digits × 10^exponent in an ordered
/// form: a header with the sign and the exponent, then 10 bits for every three digits, then 10 bits that say how many
/// of the last three count. A negative number inverts all of them.
/// </summary>
internal static class DaxNumbers
{
    /// <summary>No number that DynamoDB stores takes more in either form.</summary>
    private const int EncodedBytesMax = 128;

    private const int Zero = 0x80;
    private const int ExponentBias = 0xC0;
    private const int LargeExponent = 0xFE;
    private const int SmallExponent = 0x81;
    private const int UnitBits = 10;
    private const int UnitMask = (1 << UnitBits) - 1;
    private const int UnitBias = 12;

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <returns>The number as text, which may be outside DynamoDB's range.</returns>
    public static string Read(CborReader reader)
    {
        if (reader.PeekState() is CborReaderState.HalfPrecisionFloat or CborReaderState.SinglePrecisionFloat
            or CborReaderState.DoublePrecisionFloat)
        {
            return reader.ReadDouble().ToString("R", Invariant);
        }

        if (reader.PeekState() != CborReaderState.Tag || reader.PeekTag() != CborTag.DecimalFraction)
        {
            return ReadInteger(reader);
        }

        reader.ReadTag();
        reader.ReadStartArray();
        (long exponent, string mantissa) = (reader.ReadInt64(), ReadInteger(reader));
        reader.ReadEndArray();
        return string.Create(Invariant, $"{mantissa}E{exponent}");
    }

    /// <param name="encoded">NumberCodec's form.</param>
    public static void Write(CborWriter writer, ReadOnlySpan<byte> encoded)
    {
        Span<char> text = stackalloc char[NumberCodec.TextLengthMax];
        text = text[..Split(encoded, text, out int exponent)];
        if (exponent != 0)
        {
            writer.WriteTag(CborTag.DecimalFraction);
            writer.WriteStartArray(2);
            writer.WriteInt32(exponent);
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, Invariant, out long small))
        {
            writer.WriteInt64(small);
        }
        else
        {
            writer.WriteBigInteger(BigInteger.Parse(text, NumberStyles.AllowLeadingSign, Invariant));
        }

        if (exponent != 0)
        {
            writer.WriteEndArray();
        }
    }

    /// <inheritdoc cref="Read"/>
    public static string ReadSortKey(ReadOnlySpan<byte> key)
    {
        if (key is [Zero])
        {
            return "0";
        }

        int flip = key is [< Zero, ..] ? 0xFF : 0;
        int header = key.Length is > 1 and <= EncodedBytesMax ? key[0] ^ flip : throw Malformed();
        (int at, int exponent) = (1, header - ExponentBias);
        if (header is LargeExponent or SmallExponent)
        {
            for (exponent = 0; at <= sizeof(int) && at < key.Length; at++)
            {
                exponent = (exponent << 8) | (key[at] ^ flip);
            }

            exponent ^= int.MinValue;
        }

        StringBuilder text = new(flip == 0 ? "0." : "-0.");
        for ((int bits, int count) = (0, 0); at < key.Length; at++)
        {
            (bits, count) = (((bits & UnitMask) << 8) | (key[at] ^ flip), count + 8);
            if (count < UnitBits)
            {
                continue;
            }

            count -= UnitBits;
            int unit = (bits >> count) & UnitMask;
            if (unit < 3 && at == key.Length - 1)
            {
                return text.Append(Invariant, $"0E{exponent}").ToString(); // the padding does not change the value
            }

            text.Append(
                Invariant, $"{(unit - UnitBias is >= 0 and < 1000 and var three ? three : throw Malformed()):D3}");
        }

        throw Malformed();
    }

    /// <inheritdoc cref="Write"/>
    public static byte[] ToSortKey(ReadOnlySpan<byte> encoded)
    {
        Span<char> text = stackalloc char[NumberCodec.TextLengthMax];
        text = text[..Split(encoded, text, out int exponent)];
        ReadOnlySpan<char> digits = text.TrimStart("-0");
        if (digits.IsEmpty)
        {
            return [Zero];
        }

        exponent += digits.Length;
        List<byte> key = exponent is >= -62 and <= 61
            ? [(byte)(ExponentBias + exponent)]
            :
            [
                exponent > 0 ? (byte)LargeExponent : (byte)SmallExponent,
                .. ((int[])[24, 16, 8, 0]).Select(shift => unchecked((byte)((exponent ^ int.MinValue) >> shift))),
            ];
        int flip = text[0] == '-' ? -1 : 0;
        key = key.ConvertAll(one => unchecked((byte)(one ^ flip)));
        (int bits, int count) = (0, 0);
        for (int at = 0; at < digits.Length + 3; at += 3)
        {
            int unit = at < digits.Length ? UnitBias + ThreeDigits(digits[at..]) : (digits.Length - 1) % 3;
            for ((bits, count) = (((bits & 0xFF) << UnitBits) | ((unit ^ flip) & UnitMask), count + UnitBits);
                count >= 8; count -= 8)
            {
                key.Add(unchecked((byte)(bits >> (count - 8))));
            }
        }

        return count == 0 ? [.. key] : [.. key, unchecked((byte)(bits << (8 - count)))];
    }

    private static CborContentException Malformed() => new("A sort key is not a number.");

    private static int ThreeDigits(ReadOnlySpan<char> digits) => (100 * (digits[0] - '0'))
        + (digits.Length > 1 ? 10 * (digits[1] - '0') : 0) + (digits.Length > 2 ? digits[2] - '0' : 0);

    private static string ReadInteger(CborReader reader)
    {
        if (reader.PeekState() != CborReaderState.Tag)
        {
            return reader.PeekState() == CborReaderState.NegativeInteger
                ? (-1 - (Int128)reader.ReadCborNegativeIntegerRepresentation()).ToString(Invariant)
                : reader.ReadUInt64().ToString(Invariant);
        }

        // Formatting a huge integer would take long, so its length is checked first.
        CborTag tag = reader.ReadTag();
        if (tag is not (CborTag.UnsignedBigNum or CborTag.NegativeBigNum)
            || reader.ReadDefiniteLengthByteString() is not { Length: <= EncodedBytesMax } bytes)
        {
            throw new CborContentException("A value has an unknown tag, or a number is too long.");
        }

        BigInteger magnitude = new(bytes.Span, isUnsigned: true, isBigEndian: true);
        return (tag == CborTag.NegativeBigNum ? -1 - magnitude : magnitude).ToString(Invariant);
    }

    /// <summary>Writes the number as an integer that is multiplied by a power of ten. Integers of up to 38 digits keep
    /// their zeros, so that clients print them as the HTTP API does.</summary>
    /// <returns>The length of the integer.</returns>
    private static int Split(ReadOnlySpan<byte> encoded, Span<char> integer, out int exponent)
    {
        Span<byte> text = stackalloc byte[NumberCodec.TextLengthMax];
        text = text[..NumberCodec.Format(encoded, text)];
        int point = text.IndexOf((byte)'.');
        if (point < 0)
        {
            int kept = text.TrimStart((byte)'-').Length > NumberCodec.DigitsMax
                ? text.TrimEnd((byte)'0').Length
                : text.Length;
            exponent = text.Length - kept;
            return Encoding.ASCII.GetChars(text[..kept], integer);
        }

        exponent = point + 1 - text.Length;
        return Encoding.ASCII.GetChars(text[..point], integer)
            + Encoding.ASCII.GetChars(text[(point + 1)..], integer[point..]);
    }
}
