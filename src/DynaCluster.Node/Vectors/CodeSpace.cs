using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using DynaCluster.Model.Tables;

namespace DynaCluster.Node.Vectors;

/// <summary>What a row needs, in addition to its codes, to bound its similarity to a query.</summary>
/// <param name="Scale">Turns a code into a component.</param>
/// <param name="Offset">The part of the similarity that does not depend on the query. It is infinite if the row must
/// always be scored exactly, and NaN if its entry was deleted.</param>
/// <param name="Error">The length of the difference between the vector and its codes.</param>
/// <param name="CoarseError">The same for the high nibbles of its codes alone.</param>
/// <param name="Length">The length of the vector, plus the larger of the two errors.</param>
internal readonly record struct RowTerms(float Scale, float Offset, float Error, float CoarseError, float Length)
{
    public static RowTerms Deleted => new(0, float.NaN, 0, 0, 0);
}

/// <summary>A search vector, encoded for the rows of one <see cref="CodeSpace"/>.</summary>
/// <param name="Step">Turns a word into a component.</param>
/// <param name="Length">The length of the centred query.</param>
/// <param name="Error">The length of the difference between the query and its words.</param>
/// <param name="Shift">The part of the similarity that does not depend on the row.</param>
internal sealed record CodeQuery(
    VectorDistance Distance, short[] Words, float Step, float Length, float Error, double Shift)
{
    private readonly long _wordSum = Words.Sum(static word => word);

    /// <summary>No vector with these terms and this product of high nibbles and words is more similar.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public float BoundOf(in RowTerms row, int high)
        => BoundOf(row, unchecked((16L * high) - (CodeSpace.CoarseZero * _wordSum)), row.CoarseError);

    /// <summary>The tighter bound that the product of the low nibbles allows.</summary>
    public float BoundOf(in RowTerms row, int high, int low)
        => BoundOf(row, (16L * high) + low - (CodeSpace.Zero * _wordSum), row.Error);

    /// <summary>A row whose bound is below the result has a score that is worse than this one, even after rounding.
    /// </summary>
    public float FloorOf(float? score)
    {
        if (score is not { } worst)
        {
            return float.NegativeInfinity;
        }

        double farther = MathF.BitIncrement(worst);
        double similarity = Distance switch
        {
            VectorDistance.Cosine => 1 - farther - CodeSpace.Margin,
            VectorDistance.Euclidean => -farther * farther / 2,
            _ => MathF.BitDecrement(worst),
        };
        return MathF.BitDecrement((float)(similarity - Shift));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private float BoundOf(in RowTerms row, long product, float error)
        => (product * Step * row.Scale) + row.Offset + (error * Length) + (row.Length * Error);
}

/// <summary>
/// Encodes vectors as one byte for each dimension, relative to a centre c. The similarity of a vector x and a
/// query q is their dot product, after normalising for COSINE, or minus half their squared distance. Either is
/// (x - c)·(q - c), plus a term of x alone and a term of q alone. Only that product is estimated, and the
/// Cauchy-Schwarz inequality bounds its error. The high and the low nibbles of the codes are separate rows, because the
/// high ones alone rule out most vectors. Immutable.
/// </summary>
internal sealed class CodeSpace
{
    /// <summary>Relative to the terms of a bound, this exceeds all rounding in it and in a score (hazard V11).
    /// </summary>
    public const double Margin = 2e-6;

    /// <summary>The code of 0. It is in the middle of the codes with its high nibble, so that this is exact too.
    /// </summary>
    public const int Zero = CoarseZero + 8;

    public const int CoarseZero = 128;

    /// <summary>Products of two such lengths fit into a float.</summary>
    private const double SafeLengthMax = 1e15;

    /// <summary>Exceeds what a bound can lose to underflow.</summary>
    private const double Underflow = 1e-28;

    private readonly VectorDistance _distance;
    private readonly Vector<double>[] _centre;
    private readonly double _centreLength;

    /// <param name="samples">The centre is their mean.</param>
    public CodeSpace(VectorSchema vector, IReadOnlyList<float[]> samples)
    {
        _distance = vector.Distance;
        Stride = (vector.Dimensions + CodeKernels.Block - 1) / CodeKernels.Block * CodeKernels.Block;
        _centre = new Vector<double>[Stride / Vector<double>.Count];
        Vector<double>[] mean = new Vector<double>[_centre.Length], sample = new Vector<double>[_centre.Length];
        foreach (float[] one in samples)
        {
            Centre(one, sample);
            for (int i = 0; i < mean.Length; i++)
            {
                mean[i] += sample[i] / samples.Count;
            }
        }

        double length = Math.Sqrt(Dot(mean, mean));
        (_centre, _centreLength) = length < SafeLengthMax / 2 ? (mean, length) : (_centre, 0);
    }

    /// <summary>The codes of a vector, including those that fill its last block.</summary>
    public int Stride { get; }

    /// <summary>The length of a row of nibbles.</summary>
    public int Lanes => Stride / CodeKernels.NibblesPerLane;

    [SkipLocalsInit]
    public RowTerms Encode(ReadOnlySpan<float> vector, Span<ushort> high, Span<ushort> low)
    {
        Span<Vector<double>> centred = stackalloc Vector<double>[_centre.Length];
        Span<Vector<double>> levels = stackalloc Vector<double>[_centre.Length];
        Centre(vector, centred);
        double length = Math.Sqrt(Dot(centred, centred));
        if (length > SafeLengthMax)
        {
            high.Clear();
            low.Clear();
            return new RowTerms(0, float.PositiveInfinity, 0, 0, 0);
        }

        double offset = _distance == VectorDistance.Euclidean
            ? (Margin - 1) * length * length / 2
            : Dot(centred, _centre) + (Margin * length * _centreLength);
        (float scale, double error) = Quantize(centred, byte.MaxValue - Zero, levels);
        Vector<double> squares = default;
        for (int i = 0; i < levels.Length; i++)
        {
            Vector<double> code = levels[i] + new Vector<double>(Zero), nibble = Vector.Floor(code * (1.0 / 16));
            Vector<double> missed = centred[i] - (((nibble * 16) - new Vector<double>(CoarseZero)) * scale);
            squares += missed * missed;
            (centred[i], levels[i]) = (nibble, code - (nibble * 16)); // both buffers are reused for nibbles
        }

        CodeKernels.Pack(centred, high);
        CodeKernels.Pack(levels, low);
        double coarse = Math.Sqrt(Vector.Sum(squares)), longest = length + Math.Max(error, coarse);
        return new RowTerms(
            scale, (float)(offset + Underflow), (float)(error + (Margin * longest)),
            (float)(coarse + (Margin * longest)), (float)longest);
    }

    /// <returns>Null if the vector is too long for bounds in floats.</returns>
    public CodeQuery? EncodeQuery(ReadOnlySpan<float> vector)
    {
        Span<Vector<double>> centred = new Vector<double>[_centre.Length], levels = new Vector<double>[_centre.Length];
        Centre(vector, centred);
        double length = Math.Sqrt(Dot(centred, centred));
        if (length > SafeLengthMax)
        {
            return null;
        }

        (float step, double error) = Quantize(centred, CodeKernels.WordMax, levels);
        double shift = _distance == VectorDistance.Euclidean
            ? (Margin - 1) * length * length / 2
            : Dot(centred, _centre) + (_centreLength * (_centreLength + (Margin * (length + _centreLength))));
        ReadOnlySpan<double> rounded = MemoryMarshal.Cast<Vector<double>, double>(levels);
        short[] words = new short[Stride];
        for (int i = 0; i < words.Length; i++)
        {
            words[i] = (short)double.ConvertToIntegerNative<int>(rounded[i]);
        }

        return new CodeQuery(_distance, words, step, (float)length, (float)(error + (Margin * length)), shift);
    }

    /// <summary>Rounds the values to multiples of a scale.</summary>
    /// <returns>The scale, and the length of the rounding error.</returns>
    private static (float Scale, double Error) Quantize(
        ReadOnlySpan<Vector<double>> values, int levelMax, Span<Vector<double>> levels)
    {
        Vector<double> largest = default, errors = default;
        foreach (Vector<double> value in values)
        {
            largest = Vector.MaxNative(largest, Vector.Abs(value));
        }

        float scale = float.Epsilon;
        for (int i = 0; i < Vector<double>.Count; i++)
        {
            scale = MathF.Max(scale, MathF.BitIncrement((float)(largest[i] / levelMax)));
        }

        double inverse = 1.0 / scale;
        for (int i = 0; i < values.Length; i++)
        {
            Vector<double> level = levels[i] = Vector.Round(values[i] * inverse), error = values[i] - (level * scale);
            errors += error * error;
        }

        return (scale, Math.Sqrt(Vector.Sum(errors)));
    }

    private static double Dot(ReadOnlySpan<Vector<double>> left, ReadOnlySpan<Vector<double>> right)
    {
        Vector<double> sum = default;
        for (int i = 0; i < left.Length; i++)
        {
            sum += left[i] * right[i];
        }

        return Vector.Sum(sum);
    }

    private void Centre(ReadOnlySpan<float> vector, Span<Vector<double>> centred)
    {
        ReadOnlySpan<Vector<float>> whole = MemoryMarshal.Cast<float, Vector<float>>(vector);
        for (int i = 0; i < whole.Length; i++)
        {
            Vector.Widen(whole[i], out centred[2 * i], out centred[(2 * i) + 1]);
        }

        Span<double> components = MemoryMarshal.Cast<Vector<double>, double>(centred);
        for (int i = whole.Length * Vector<float>.Count; i < components.Length; i++)
        {
            components[i] = i < vector.Length ? vector[i] : 0;
        }

        double squares = _distance == VectorDistance.Cosine ? Dot(centred, centred) : 0;
        double factor = squares > 0 ? 1 / Math.Sqrt(squares) : 1;
        for (int i = 0; i < centred.Length; i++)
        {
            centred[i] = (centred[i] * factor) - _centre[i];
        }
    }
}
