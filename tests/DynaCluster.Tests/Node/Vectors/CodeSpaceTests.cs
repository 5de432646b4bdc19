using System.Runtime.Intrinsics.X86;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Vectors;
using DynaCluster.Node.Vectors;

namespace DynaCluster.Tests.Node.Vectors;

public sealed class CodeSpaceTests
{
    [Theory]
    [InlineData(16, false)]
    [InlineData(48, false)]
    [InlineData(80, false)]
    [InlineData(384, false)]
    [InlineData(4096, false)]
    [InlineData(4096, true)]
    public void Both_kernels_compute_the_exact_products(int length, bool isExtreme)
    {
        Random random = new(length);
        int Next(int max) => isExtreme ? -max : random.Next(-max, max + 1);
        short[] words = [.. Enumerable.Range(0, length).Select(_ => (short)Next(CodeKernels.WordMax))];
        sbyte[] codes = [.. Enumerable.Range(0, 7 * length).Select(_ => (sbyte)Next(sbyte.MaxValue))];
        long[] expected = [.. codes.Chunk(length).Select(row => row.Zip(words, static (x, y) => (long)x * y).Sum())];

        int[] products = new int[expected.Length];
        CodeKernels.MultiplyPortably(codes, words, products);
        Assert.Equal(expected, products.Select(static one => (long)one));
        if (Avx2.IsSupported)
        {
            CodeKernels.MultiplyWithAvx2(codes, words, products = new int[expected.Length]);
            Assert.Equal(expected, products.Select(static one => (long)one));
        }
    }

    [Theory]
    [InlineData(VectorDistance.Cosine)]
    [InlineData(VectorDistance.Euclidean)]
    [InlineData(VectorDistance.DotProduct)]
    public void HazardV11_No_bound_excludes_the_score_of_its_own_vector(VectorDistance distance)
    {
        for (int seed = 0; seed < 600; seed++)
        {
            RandomVectors vectors = new(seed);
            float[][] rows = [.. Enumerable.Range(0, 24).Select(_ => vectors.Next())];
            CodeSpace space = new(new VectorSchema("v", vectors.Dimensions, distance), rows[..(1 + (seed % 24))]);
            sbyte[] codes = new sbyte[space.Stride];
            int[] product = new int[1];
            foreach (float[] query in new[] { rows[0], vectors.Next(), vectors.Next() })
            {
                CodeQuery? encoded = space.EncodeQuery(query);
                foreach (float[] row in encoded is null ? [] : rows)
                {
                    RowTerms terms = space.Encode(row, codes);
                    CodeKernels.Multiply(codes, encoded!.Words, product);
                    (float bound, float floor) =
                        (encoded.BoundOf(terms, product[0]), encoded.FloorOf(VectorScores.Of(distance, query, row)));
                    Assert.True(bound >= floor, $"Seed {seed}: the bound {bound} is below {floor}.");
                }
            }
        }
    }

    [Theory]
    [InlineData(VectorDistance.Cosine)]
    [InlineData(VectorDistance.Euclidean)]
    [InlineData(VectorDistance.DotProduct)]
    public void The_bounds_exclude_nearly_all_other_vectors(VectorDistance distance)
    {
        Random random = new(1);
        float[] Next() => [.. Enumerable.Range(0, 128).Select(_ => random.NextSingle() + 2)];
        float[][] rows = [.. Enumerable.Range(0, 1000).Select(_ => Next())];
        CodeSpace space = new(new VectorSchema("v", 128, distance), rows[..256]);
        float[] query = Next();
        CodeQuery encoded = space.EncodeQuery(query)!;
        float floor = rows.Select(row => encoded.FloorOf(VectorScores.Of(distance, query, row))).Order().ElementAt(^10);
        (sbyte[] codes, int[] product) = (new sbyte[space.Stride], new int[1]);
        Assert.InRange(
            rows.Count(row =>
            {
                RowTerms terms = space.Encode(row, codes);
                CodeKernels.Multiply(codes, encoded.Words, product);
                return encoded.BoundOf(terms, product[0]) >= floor;
            }),
            10, 20);
    }
}
