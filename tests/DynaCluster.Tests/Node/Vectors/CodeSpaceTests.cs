using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Vectors;
using DynaCluster.Node.Vectors;

namespace DynaCluster.Tests.Node.Vectors;

public sealed class CodeSpaceTests
{
    [Theory]
    [InlineData(64, false)]
    [InlineData(384, false)]
    [InlineData(4096, false)]
    [InlineData(4096, true)]
    public void Both_kernels_compute_the_exact_products(int length, bool isExtreme)
    {
        Random random = new(length);
        int Next(int least, int most) => isExtreme ? most : random.Next(least, most + 1);
        short[] words =
            [.. Enumerable.Range(0, length).Select(_ => (short)-Next(-CodeKernels.WordMax, CodeKernels.WordMax))];
        int[] nibbles = [.. Enumerable.Range(0, 7 * length).Select(_ => Next(0, 15))];
        long[] expected = [.. nibbles.Chunk(length).Select(row => row.Zip(words, static (x, y) => (long)x * y).Sum())];
        ushort[] codes = new ushort[nibbles.Length / CodeKernels.NibblesPerLane];
        CodeKernels.Pack(MemoryMarshal.Cast<double, Vector<double>>([.. nibbles.Select(one => (double)one)]), codes);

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
            foreach (float[] query in new[] { rows[0], vectors.Next(), vectors.Next() })
            {
                CodeQuery? encoded = space.EncodeQuery(query);
                foreach (float[] row in encoded is null ? [] : rows)
                {
                    (float coarse, float fine) = BoundsOf(space, encoded!, row);
                    float floor = encoded!.FloorOf(VectorScores.Of(distance, query, row));
                    Assert.True(coarse >= floor && fine >= floor, $"Seed {seed}: {coarse} or {fine} is below {floor}.");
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
        Assert.InRange(rows.Count(row => BoundsOf(space, encoded, row).Coarse >= floor), 10, 200);
        Assert.InRange(rows.Count(row => BoundsOf(space, encoded, row).Fine >= floor), 10, 20);
    }

    private static (float Coarse, float Fine) BoundsOf(CodeSpace space, CodeQuery query, float[] vector)
    {
        ushort[] nibbles = new ushort[2 * space.Lanes];
        RowTerms terms = space.Encode(vector, nibbles.AsSpan(..space.Lanes), nibbles.AsSpan(space.Lanes..));
        int[] products = new int[2];
        CodeKernels.Multiply(nibbles, query.Words, products);
        return (query.BoundOf(terms, products[0]), query.BoundOf(terms, products[0], products[1]));
    }
}
