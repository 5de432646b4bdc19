using System.Numerics;

namespace DynaCluster.Cli.Bench;

/// <summary>A histogram of durations in constant memory. Percentiles are rounded up by less than 1%. Thread-safe.
/// </summary>
internal sealed class LatencyDistribution
{
    /// <summary>Each doubling of the duration has 2 to this power buckets.</summary>
    private const int PrecisionBits = 7;

    /// <summary>About twelve days.</summary>
    private const long MicrosecondsMax = (1L << 40) - 1;

    private readonly long[] _counts = new long[BucketOf(MicrosecondsMax) + 1];

    public long Count => _counts.Sum();

    public double P50 => At(0.5);

    public double P99 => At(0.99);

    public void Add(double seconds, long count = 1)
    {
        long microseconds = (long)Math.Clamp(Math.Ceiling(seconds * 1e6), 0, MicrosecondsMax);
        Interlocked.Add(ref _counts[BucketOf(microseconds)], count);
    }

    /// <summary>Adds the durations of another histogram, for percentiles over several runs.</summary>
    public void Add(LatencyDistribution other)
    {
        for (int bucket = 0; bucket < _counts.Length; bucket++)
        {
            Interlocked.Add(ref _counts[bucket], other._counts[bucket]);
        }
    }

    /// <summary>The milliseconds that this share of the durations does not exceed; 0 if there are none.</summary>
    public double At(double share)
    {
        // Without rounding, the error in a double such as 0.001 would select the next rank.
        long rest = (long)Math.Ceiling(decimal.Round((decimal)share, 15) * Count);
        for (int bucket = 0; bucket < _counts.Length; bucket++)
        {
            if ((rest -= _counts[bucket]) <= 0)
            {
                int shift = Math.Max(0, (bucket >> PrecisionBits) - 1);
                return (((bucket - ((long)shift << PrecisionBits) + 1) << shift) - 1) / 1000.0;
            }
        }

        return 0;
    }

    private static int BucketOf(long microseconds)
    {
        int shift = Math.Max(0, BitOperations.Log2((ulong)microseconds) - PrecisionBits);
        return (shift << PrecisionBits) + (int)(microseconds >> shift);
    }
}
