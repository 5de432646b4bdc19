using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using DynaCluster.Model;

namespace DynaCluster.Node.Vectors;

/// <summary>Computes the dot products of a query's 16-bit words with rows of 8-bit codes.</summary>
internal static unsafe class CodeKernels
{
    /// <summary>The length of a row is a multiple of this.</summary>
    public const int Block = 16;

    /// <summary>The largest word with which a sum of 4,096 products fits into an int.</summary>
    public const int WordMax = 4095;

    /// <summary>The processor's own prefetcher stops at the end of each page.</summary>
    private const int PrefetchDistance = 4096;

    /// <param name="codes">At least as many rows as there are products, each as long as the words.</param>
    public static void Multiply(ReadOnlySpan<sbyte> codes, ReadOnlySpan<short> words, Span<int> products)
    {
        if (Avx2.IsSupported)
        {
            MultiplyWithAvx2(codes, words, products);
        }
        else
        {
            MultiplyPortably(codes, words, products);
        }
    }

    internal static void MultiplyWithAvx2(ReadOnlySpan<sbyte> codes, ReadOnlySpan<short> words, Span<int> products)
    {
        nint length = CheckedLength(codes, words, products);
        fixed (sbyte* first = codes)
        fixed (short* query = words)
        {
            sbyte* row = first;
            for (int i = 0; i < products.Length; i++, row += length)
            {
                Vector256<int> sum = default;
                nint at = 0;
                for (; at + (4 * Block) <= length; at += 4 * Block)
                {
                    Sse.Prefetch0(row + at + PrefetchDistance); // a prefetch beyond the end is harmless
                    sum += Product(row + at, query + at) + Product(row + at + Block, query + at + Block)
                        + Product(row + at + (2 * Block), query + at + (2 * Block))
                        + Product(row + at + (3 * Block), query + at + (3 * Block));
                }

                for (; at < length; at += Block)
                {
                    sum += Product(row + at, query + at);
                }

                products[i] = Vector256.Sum(sum);
            }
        }
    }

    internal static void MultiplyPortably(ReadOnlySpan<sbyte> codes, ReadOnlySpan<short> words, Span<int> products)
    {
        nint length = CheckedLength(codes, words, products);
        fixed (sbyte* first = codes)
        fixed (short* query = words)
        {
            sbyte* row = first;
            for (int i = 0; i < products.Length; i++, row += length)
            {
                Vector128<int> sum = default;
                for (nint at = 0; at < length; at += Block)
                {
                    (Vector128<short> low, Vector128<short> high) = Vector128.Widen(Vector128.Load(row + at));
                    sum += Product(low, Vector128.Load(query + at))
                        + Product(high, Vector128.Load(query + at + (Block / 2)));
                }

                products[i] = Vector128.Sum(sum);
            }
        }
    }

    private static int CheckedLength(ReadOnlySpan<sbyte> codes, ReadOnlySpan<short> words, Span<int> products)
    {
        Invariant.That(words.Length % Block == 0 && codes.Length >= (long)words.Length * products.Length);
        return words.Length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> Product(sbyte* codes, short* words)
        => Avx2.MultiplyAddAdjacent(Avx2.ConvertToVector256Int16(codes), Vector256.Load(words));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Product(Vector128<short> codes, Vector128<short> words)
        => (Vector128.WidenLower(codes) * Vector128.WidenLower(words))
            + (Vector128.WidenUpper(codes) * Vector128.WidenUpper(words));
}
