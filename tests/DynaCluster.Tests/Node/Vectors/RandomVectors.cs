namespace DynaCluster.Tests.Node.Vectors;

/// <summary>Vectors around one centre, at a scale that the seed chooses, with duplicates, zeros and outliers.</summary>
internal sealed class RandomVectors
{
    private static readonly double[] s_scales = [1, 1, 1, 1e-44, 1e-30, 1e-19, 1e-6, 1e6, 1e14, 1e19, 3e38];

    private readonly List<float[]> _made = [];
    private readonly double[] _centre;
    private readonly double _scale;
    private readonly double _spread;

    public RandomVectors(int seed)
    {
        Random = new Random(seed);
        int dimensions = Random.GetItems([1, 2, 3, 15, 16, 17, 64, 65, 100, 384, seed % 5 == 0 ? 4096 : 33], 1)[0];
        (_scale, _spread) = (Random.GetItems(s_scales, 1)[0], Random.GetItems([1, 1, 0.01, 1e-6], 1)[0]);
        _centre = [.. Enumerable.Range(0, dimensions).Select(_ => Random.NextDouble() - 0.5)];
    }

    public Random Random { get; }

    public int Dimensions => _centre.Length;

    public float[] Next()
    {
        int kind = Random.Next(20);
        double scale = kind == 0 ? 0 : kind == 1 ? Random.GetItems(s_scales, 1)[0] : _scale;
        _made.Add(kind == 2 && _made.Count > 0 ? _made[Random.Next(_made.Count)]
            : kind == 3 ? Array.ConvertAll(_centre, _ => (float)(Random.Next(2) == 0 ? scale : -scale))
            : Array.ConvertAll(_centre, one => (float)(scale * (one + (_spread * (Random.NextDouble() - 0.5))))));
        return _made[^1];
    }
}
