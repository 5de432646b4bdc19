using System.Globalization;

namespace DynaCluster.Model.Numbers;

/// <summary>Conversions between encoded numbers and binary floating point. All are correctly rounded.</summary>
public static partial class NumberCodec
{
    /// <summary>Every number below 100^19 rounds to a finite float.</summary>
    private const int SinglePairExponentMax = 19;

    /// <summary>The pairs of digits that a long holds.</summary>
    private const int LongPairs = 9;

    /// <summary>The bits of a double that a float lacks.</summary>
    private const long DroppedBits = (1L << 29) - 1;

    /// <summary>More units in the last place than the estimate of <see cref="ToSingle"/> can be wrong by.</summary>
    private const long EstimateError = 16;

    private const double NormalSingleMin = 1.2e-38;
    private const int PowerBias = PairExponentBias + LongPairs;

    private static readonly double[] s_powersOfHundred =
    [
        .. Enumerable.Range(-PowerBias, PowerBias + PairExponentBias)
            .Select(static power => double.Parse(
                string.Create(CultureInfo.InvariantCulture, $"1e{2 * power}"), CultureInfo.InvariantCulture)),
    ];

    public static bool IsFiniteSingle(ReadOnlySpan<byte> encoded)
    {
        _ = Pairs(encoded, encoded[0] < ZeroHeader, out int pairExponent);
        return pairExponent <= SinglePairExponentMax || float.IsFinite(ToSingle(encoded));
    }

    /// <returns>An infinity if the number is too large, and never a negative zero.</returns>
    public static float ToSingle(ReadOnlySpan<byte> encoded)
    {
        bool negative = encoded[0] < ZeroHeader;
        ReadOnlySpan<byte> pairs = Pairs(encoded, negative, out int pairExponent);
        pairs = pairs[..Math.Min(pairs.Length, LongPairs)];
        long digits = 0;
        foreach (byte pair in pairs)
        {
            digits = (digits * 100) + (negative ? 0xFE - pair : pair - 1);
        }

        // The estimate rounds like the exact value unless it is almost halfway between two floats.
        double estimate = digits * s_powersOfHundred[pairExponent - pairs.Length + PowerBias];
        long fromHalfway = (BitConverter.DoubleToInt64Bits(estimate) & DroppedBits) - ((DroppedBits + 1) / 2);
        if (digits == 0 || (estimate >= NormalSingleMin && Math.Abs(fromHalfway) > EstimateError))
        {
            return (float)(negative ? -estimate : estimate);
        }

        Span<byte> text = stackalloc byte[TextLengthMax];
        return float.Parse(text[..Format(encoded, text)], CultureInfo.InvariantCulture) + 0f;
    }

    public static double ToDouble(ReadOnlySpan<byte> encoded)
    {
        Span<byte> text = stackalloc byte[TextLengthMax];
        return double.Parse(text[..Format(encoded, text)], CultureInfo.InvariantCulture);
    }

    /// <summary>Writes the shortest decimal that identifies a finite float, as SearchVectors returns it: without an
    /// exponent, and always with a fraction.</summary>
    /// <param name="text">Has room for <see cref="TextLengthMax"/> bytes.</param>
    public static int FormatSingle(float value, Span<byte> text)
    {
        Span<byte> encoded = stackalloc byte[EncodedLengthMax];
        Invariant.That(value.TryFormat(text, out int length, default, CultureInfo.InvariantCulture));
        Invariant.That(TryParse(text[..length], encoded, out length) == NumberFault.None);
        length = Format(encoded[..length], text);
        ".0"u8.CopyTo(text[length..]);
        return text[..length].Contains((byte)'.') ? length : length + 2;
    }
}
