using System.Runtime.CompilerServices;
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
        Vector256<double> products = default, querySquares = default, squares = default;
        for (int at = 0; at < query.Length; at += Step)
        {
            Vector256<double> q = Widen(query[at..]), v = Widen(vector[at..]);
            if (distance == VectorDistance.Euclidean)
            {
                squares += (q - v) * (q - v);
                continue;
            }

            products += q * v;
            querySquares += q * q;
            squares += v * v;
        }

        double lengths = Math.Sqrt(Total(querySquares) * Total(squares));
        double score = distance switch
        {
            VectorDistance.Euclidean => Math.Sqrt(Total(squares)),
            VectorDistance.DotProduct => Total(products),
            _ => lengths == 0 ? 1 : Math.Clamp(1 - (Total(products) / lengths), 0, 2),
        };
        return (float)Math.Clamp(score, float.MinValue, float.MaxValue) + 0f;
    }

    /// <summary>The first four floats as doubles. Zeros follow the end of a vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> Widen(ReadOnlySpan<float> from)
        => Vector256.WidenLower((from.Length >= Step
            ? Vector128.Create(from)
            : Vector128.Create(from[0], from.Length > 1 ? from[1] : 0, from.Length > 2 ? from[2] : 0, 0))
                .ToVector256());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static double Total(Vector256<double> sums) => Vector128.Sum(sums.GetLower() + sums.GetUpper());
}
