namespace DynaCluster.Telemetry.Graphs;

/// <summary>Durations from 1 µs to a minute, counted in buckets that are 9 % apart. Thread-safe.</summary>
public sealed class LatencyCounts
{
    private const int BucketsPerDoubling = 8;
    private const int Doublings = 26;

    private readonly int[] _counts = new int[BucketsPerDoubling * Doublings];

    public int Count => _counts.Sum();

    public void Add(double seconds) => Interlocked.Increment(
        ref _counts[(int)Math.Min(Math.Log2(Math.Max(seconds * 1e6, 1)) * BucketsPerDoubling, _counts.Length - 1)]);

    /// <returns>Milliseconds, the upper end of its bucket; NaN: nothing was counted.</returns>
    public double Quantile(double share)
    {
        double left = Count * share;
        for (int i = 0; i < _counts.Length && left > 0; i++)
        {
            left -= _counts[i];
            if (left <= 0)
            {
                return Math.Pow(2, (i + 1.0) / BucketsPerDoubling) / 1e3;
            }
        }

        return double.NaN;
    }
}
