namespace DynaCluster.Cli.Bench;

/// <summary>
/// Chooses the numbers of keys in constant time and memory. Zipfian ranks follow Gray et al., "Quickly Generating
/// Billion-Record Synthetic Databases", with YCSB's exponent. Thread-safe.
/// </summary>
internal sealed class KeyChooser
{
    public const long KeysMax = 100_000_000_000;

    private const double Skew = 0.99;
    private const int SummedTerms = 1000;

    /// <summary>A prime above <see cref="KeysMax"/>, so multiplying by it permutes the keys.</summary>
    private const ulong Scatter = 2_305_843_009_213_693_951;

    private readonly KeyDistribution _distribution;
    private readonly long _keys;
    private readonly double _total;
    private readonly double _firstTwo = Zeta(2);
    private readonly double _eta;

    public KeyChooser(KeyDistribution distribution, long keys)
    {
        (_distribution, _keys, _total) = (distribution, keys, Zeta(keys));
        _eta = (1 - Math.Pow(2.0 / keys, 1 - Skew)) / (1 - (_firstTwo / _total));
    }

    /// <param name="newest">The key that was inserted last.</param>
    public long Next(Random random, long newest) => _distribution switch
    {
        KeyDistribution.Uniform => random.NextInt64(_keys),
        KeyDistribution.Zipfian => (long)((UInt128)Rank(random) * Scatter % (UInt128)_keys),
        _ => newest - Rank(random),
    };

    /// <summary>The sum of the weights of all ranks. An integral stands for all but the first terms.</summary>
    private static double Zeta(long count)
    {
        int summed = (int)Math.Min(count, SummedTerms);
        return Enumerable.Range(1, summed).Sum(static rank => Math.Pow(rank, -Skew))
            + ((Math.Pow(count + 0.5, 1 - Skew) - Math.Pow(summed + 0.5, 1 - Skew)) / (1 - Skew));
    }

    private long Rank(Random random)
    {
        double share = random.NextDouble();
        return share * _total < 1 ? 0
            : share * _total < _firstTwo ? 1
            : Math.Min(_keys - 1, (long)(_keys * Math.Pow((_eta * (share - 1)) + 1, 1 / (1 - Skew))));
    }
}
