using System.Runtime.Intrinsics;
using DynaCluster.Model.Tables;

namespace DynaCluster.Model.Vectors;

/// <summary>
/// Computes the scores of SearchVectors. Sums use doubles in one fixed order, so every processor gets the same score.
/// </summary>
public static class VectorScores
{
    private const int Step = 4;

    /// <returns>Finite, and never a negative zero.</returns>
    public static float Of(VectorDistance distance, ReadOnlySpan<float> query, ReadOnlySpan<float> vector)
    {
        Invariant.That(query.Length == vector.Length);
        Sum products = default, querySquares = default, squares = default;
        for (int at = 0; at < query.Length; at += Step)
        {
            Quad q = new(query[at..]), v = new(vector[at..]);
            if (distance == VectorDistance.Euclidean)
            {
                Quad difference = new(q.Low - v.Low, q.High - v.High);
                squares.Add(difference, difference);
                continue;
            }

            products.Add(q, v);
            if (distance == VectorDistance.Cosine)
            {
                querySquares.Add(q, q);
                squares.Add(v, v);
            }
        }

        double score = distance switch
        {
            VectorDistance.Euclidean => Math.Sqrt(squares.Total),
            VectorDistance.DotProduct => products.Total,
            _ when querySquares.Total == 0 || squares.Total == 0 => 1,
            _ => Math.Clamp(1 - (products.Total / Math.Sqrt(querySquares.Total * squares.Total)), 0, 2),
        };
        return (float)Math.Clamp(score, float.MinValue, float.MaxValue) + 0f;
    }

    /// <summary>Four floats as doubles. Zeros follow the end of a vector.</summary>
    private readonly record struct Quad(Vector128<double> Low, Vector128<double> High)
    {
        public Quad(ReadOnlySpan<float> from)
            : this(default, default)
            => (Low, High) = Vector128.Widen(from.Length >= Step
                ? Vector128.Create(from)
                : Vector128.Create(from[0], from.Length > 1 ? from[1] : 0, from.Length > 2 ? from[2] : 0, 0));
    }

    private struct Sum
    {
        private Vector128<double> _low;
        private Vector128<double> _high;

        public readonly double Total => Vector128.Sum(_low + _high);

        public void Add(Quad left, Quad right)
            => (_low, _high) = (_low + (left.Low * right.Low), _high + (left.High * right.High));
    }
}
