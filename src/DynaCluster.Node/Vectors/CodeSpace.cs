using System.Numerics;
using System.Runtime.CompilerServices;
using DynaCluster.Model.Tables;

namespace DynaCluster.Node.Vectors;

/// <summary>What a row needs, in addition to its codes, to bound its similarity to a query.</summary>
/// <param name="Scale">Turns a code into a component.</param>
/// <param name="Offset">The part of the similarity that does not depend on the query. It is infinite if the row must
/// always be scored exactly, and NaN if its entry was deleted.</param>
/// <param name="Error">The length of the difference between the vector and its codes.</param>
/// <param name="Length">The length of the vector that the codes stand for.</param>
internal readonly record struct RowTerms(float Scale, float Offset, float Error, float Length)
{
    public static RowTerms Deleted => new(0, float.NaN, 0, 0);
}

/// <summary>A search vector, encoded for the rows of one <see cref="CodeSpace"/>.</summary>
/// <param name="Step">Turns a word into a component.</param>
/// <param name="Length">The length of the centred query.</param>
/// <param name="Error">The length of the difference between the query and its words.</param>
/// <param name="Shift">The part of the similarity that does not depend on the row.</param>
internal sealed record CodeQuery(
    VectorDistance Distance, short[] Words, float Step, float Length, float Error, double Shift)
{
    /// <summary>No vector with these terms and this product of codes and words is more similar.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public float BoundOf(in RowTerms row, int product)
        => (product * Step * row.Scale) + row.Offset + (row.Error * Length) + (row.Length * Error);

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
}

/// <summary>
/// Encodes vectors as one signed byte for each dimension, relative to a centre c. The similarity of a vector x and a
/// query q is their dot product, after normalising for COSINE, or minus half their squared distance. Either is
/// (x - c)·(q - c), plus a term of x alone and a term of q alone. Only that product is estimated, and the
/// Cauchy-Schwarz inequality bounds its error. Immutable.
/// </summary>
internal sealed class CodeSpace
{
    /// <summary>Relative to the terms of a bound, this exceeds all rounding in it and in a score (hazard V11).
    /// </summary>
    public const double Margin = 2e-6;

    /// <summary>Products of two such lengths fit into a float.</summary>
    private const double SafeLengthMax = 1e15;

    /// <summary>Exceeds what a bound can lose to underflow.</summary>
    private const double Underflow = 1e-28;

    private readonly VectorDistance _distance;
    private readonly double[] _centre;
    private readonly double _centreLength;

    /// <param name="samples">The centre is their mean.</param>
    public CodeSpace(VectorSchema vector, IReadOnlyList<float[]> samples)
    {
        _distance = vector.Distance;
        Stride = (vector.Dimensions + CodeKernels.Block - 1) / CodeKernels.Block * CodeKernels.Block;
        _centre = new double[Stride];
        double[] mean = new double[Stride], sample = new double[Stride];
        foreach (float[] one in samples)
        {
            Centre(one, sample);
            for (int i = 0; i < Stride; i++)
            {
                mean[i] += sample[i] / samples.Count;
            }
        }

        double length = Math.Sqrt(Dot(mean, mean));
        (_centre, _centreLength) = length < SafeLengthMax / 2 ? (mean, length) : (_centre, 0);
    }

    /// <summary>The codes of a row, including the zeros that follow the last dimension.</summary>
    public int Stride { get; }

    [SkipLocalsInit]
    public RowTerms Encode(ReadOnlySpan<float> vector, Span<sbyte> codes)
    {
        Span<double> centred = stackalloc double[Stride];
        Span<double> levels = stackalloc double[Stride];
        Centre(vector, centred);
        double length = Math.Sqrt(Dot(centred, centred));
        if (length > SafeLengthMax)
        {
            codes.Clear();
            return new RowTerms(0, float.PositiveInfinity, 0, 0);
        }

        (float scale, double error) = Quantize(centred, sbyte.MaxValue, levels);
        for (int i = 0; i < levels.Length; i++)
        {
            codes[i] = double.ConvertToIntegerNative<sbyte>(levels[i]);
        }

        double offset = _distance == VectorDistance.Euclidean
            ? (Margin - 1) * length * length / 2
            : Dot(centred, _centre) + (Margin * length * _centreLength);
        return new RowTerms(
            scale, (float)(offset + Underflow), (float)(error + (Margin * length)), (float)(length + error));
    }

    /// <returns>Null if the vector is too long for bounds in floats.</returns>
    public CodeQuery? EncodeQuery(ReadOnlySpan<float> vector)
    {
        double[] centred = new double[Stride], levels = new double[Stride];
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
        return new CodeQuery(
            _distance, Array.ConvertAll(levels, static level => (short)level), step, (float)length,
            (float)(error + (Margin * length)), shift);
    }

    /// <summary>Rounds the values to multiples of a scale.</summary>
    /// <returns>The scale, and the length of the rounding error.</returns>
    private static (float Scale, double Error) Quantize(ReadOnlySpan<double> values, int levelMax, Span<double> levels)
    {
        Vector<double> largest = default, errors = default;
        for (int at = 0; at < values.Length; at += Vector<double>.Count)
        {
            largest = Vector.MaxNative(largest, Vector.Abs(new Vector<double>(values[at..])));
        }

        float scale = float.Epsilon;
        for (int i = 0; i < Vector<double>.Count; i++)
        {
            scale = MathF.Max(scale, MathF.BitIncrement((float)(largest[i] / levelMax)));
        }

        double inverse = 1.0 / scale;
        for (int at = 0; at < values.Length; at += Vector<double>.Count)
        {
            Vector<double> value = new(values[at..]), level = Vector.Round(value * inverse);
            Vector<double> error = value - (level * scale);
            level.CopyTo(levels[at..]);
            errors += error * error;
        }

        return (scale, Math.Sqrt(Vector.Sum(errors)));
    }

    private static double Dot(ReadOnlySpan<double> left, ReadOnlySpan<double> right)
    {
        Vector<double> sum = default;
        for (int at = 0; at < left.Length; at += Vector<double>.Count)
        {
            sum += new Vector<double>(left[at..]) * new Vector<double>(right[at..]);
        }

        return Vector.Sum(sum);
    }

    private void Centre(ReadOnlySpan<float> vector, Span<double> centred)
    {
        centred[vector.Length..].Clear();
        for (int i = 0; i < vector.Length; i++)
        {
            centred[i] = vector[i];
        }

        double squares = _distance == VectorDistance.Cosine ? Dot(centred, centred) : 0;
        double factor = squares > 0 ? 1 / Math.Sqrt(squares) : 1;
        for (int at = 0; at < centred.Length; at += Vector<double>.Count)
        {
            ((new Vector<double>(centred[at..]) * factor) - new Vector<double>(_centre, at)).CopyTo(centred[at..]);
        }
    }
}
