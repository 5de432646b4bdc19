using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using DynaCluster.Model;

namespace DynaCluster.Node.Vectors;

/// <summary>
/// Computes the dot products of a query's 16-bit words with rows of nibbles. A row consists of blocks of 16 lanes.
/// Nibble n of lane l belongs to dimension 16 n + l of its block, so a shift and a mask yield 16 consecutive ones.
/// </summary>
internal static unsafe class CodeKernels
{
    /// <summary>The dimensions of a block.</summary>
    public const int Block = 64;

    public const int NibblesPerLane = 4;

    /// <summary>The largest word. A sum of 4,096 products fits into an int.</summary>
    public const int WordMax = 4095;

    private const int Lanes = Block / NibblesPerLane;

    /// <summary>In lanes. The processor's own prefetcher stops at the end of each page.</summary>
    private const int PrefetchDistance = 2048;

    /// <param name="nibbles">Whole blocks of integers from 0 to 15.</param>
    public static void Pack(ReadOnlySpan<Vector<double>> nibbles, Span<ushort> row)
    {
        int step = Lanes / Vector<double>.Count;
        for (int lane = 0, at = 0; lane < row.Length; at += lane % Lanes == 0 ? 1 + (3 * step) : 1)
        {
            Vector<double> packed = nibbles[at] + (nibbles[at + step] * 0x10) + (nibbles[at + (2 * step)] * 0x100)
                + (nibbles[at + (3 * step)] * 0x1000);
            for (int i = 0; i < Vector<double>.Count; i++)
            {
                row[lane++] = unchecked((ushort)double.ConvertToIntegerNative<int>(packed[i]));
            }
        }
    }

    /// <param name="rows">At least as many as there are products, each with a nibble for each word.</param>
    public static void Multiply(ReadOnlySpan<ushort> rows, ReadOnlySpan<short> words, Span<int> products)
    {
        if (Avx2.IsSupported)
        {
            MultiplyWithAvx2(rows, words, products);
        }
        else
        {
            MultiplyPortably(rows, words, products);
        }
    }

    internal static void MultiplyWithAvx2(ReadOnlySpan<ushort> rows, ReadOnlySpan<short> words, Span<int> products)
    {
        Check(rows, words, products);
        Vector256<ushort> mask = Vector256.Create((ushort)0xF);
        fixed (ushort* first = rows)
        fixed (short* query = words)
        {
            ushort* block = first;
            short* end = query + words.Length;
            for (int i = 0; i < products.Length; i++)
            {
                Vector256<int> sum = default;
                for (short* at = query; at < end; at += Block, block += Lanes)
                {
                    Sse.Prefetch0(block + PrefetchDistance); // a prefetch beyond the end is harmless
                    Vector256<ushort> lanes = Vector256.Load(block);
                    sum += Product(lanes & mask, at) + Product((lanes >> 4) & mask, at + Lanes)
                        + Product((lanes >> 8) & mask, at + (2 * Lanes)) + Product(lanes >> 12, at + (3 * Lanes));
                }

                products[i] = Vector256.Sum(sum);
            }
        }
    }

    internal static void MultiplyPortably(ReadOnlySpan<ushort> rows, ReadOnlySpan<short> words, Span<int> products)
    {
        Check(rows, words, products);
        fixed (ushort* first = rows)
        fixed (short* query = words)
        {
            ushort* block = first;
            short* end = query + words.Length;
            for (int i = 0; i < products.Length; i++)
            {
                Vector128<int> sum = default;
                for (short* at = query; at < end; at += Block, block += Lanes)
                {
                    sum += Products(Vector128.Load(block), at)
                        + Products(Vector128.Load(block + (Lanes / 2)), at + (Lanes / 2));
                }

                products[i] = Vector128.Sum(sum);
            }
        }
    }

    private static void Check(ReadOnlySpan<ushort> rows, ReadOnlySpan<short> words, ReadOnlySpan<int> products)
        => Invariant.That(
            words.Length % Block == 0 && rows.Length >= (long)words.Length / NibblesPerLane * products.Length);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> Product(Vector256<ushort> nibbles, short* words)
        => Avx2.MultiplyAddAdjacent(nibbles.AsInt16(), Vector256.Load(words));

    /// <summary>The products of all four nibbles of half a block's lanes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Products(Vector128<ushort> lanes, short* words)
    {
        Vector128<ushort> mask = Vector128.Create((ushort)0xF);
        return Product(lanes & mask, words) + Product((lanes >> 4) & mask, words + Lanes)
            + Product((lanes >> 8) & mask, words + (2 * Lanes)) + Product(lanes >> 12, words + (3 * Lanes));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Product(Vector128<ushort> nibbles, short* words)
    {
        (Vector128<int> low, Vector128<int> high) = Vector128.Widen(Vector128.Load(words));
        return (Vector128.WidenLower(nibbles).AsInt32() * low) + (Vector128.WidenUpper(nibbles).AsInt32() * high);
    }
}
