using System.Runtime.InteropServices;

namespace DynaCluster.Bench.Vectors;

/// <summary>The file of DynaCluster.Embeddings. Its last vectors are the queries.</summary>
internal sealed class Embeddings
{
    public const int Dimensions = 384;

    private const int QueryCount = 200;

    /// <summary>The length of the noise in a copy, which leaves a cosine of about 0.9 with the original.</summary>
    private const double Noise = 0.5;

    private readonly float[][] _real;

    public Embeddings(string file)
    {
        float[][] all = [.. MemoryMarshal.Cast<byte, float>(File.ReadAllBytes(file)).ToArray().Chunk(Dimensions)];
        (_real, Queries) = (all[..^QueryCount], all[^QueryCount..]);
    }

    public float[][] Queries { get; }

    /// <summary>A real vector, or beyond their number a perturbed copy. All have the length 1.</summary>
    public float[] this[int number]
    {
        get
        {
            if (number < _real.Length)
            {
                return _real[number];
            }

            Random random = new(HashOf(number));
            double width = Noise * Math.Sqrt(12.0 / Dimensions);
            double[] copy =
                Array.ConvertAll(_real[number % _real.Length], one => one + (width * (random.NextDouble() - 0.5)));
            double length = Math.Sqrt(copy.Sum(static one => one * one));
            return Array.ConvertAll(copy, one => (float)(one / length));
        }
    }

    /// <summary>Consecutive seeds would give correlated noise.</summary>
    private static int HashOf(int number)
        => unchecked((int)System.IO.Hashing.XxHash32.HashToUInt32(BitConverter.GetBytes(number)));
}
