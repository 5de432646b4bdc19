namespace DynaCluster.Node.Telemetry;

/// <summary>The growth rate of a total, averaged over a few seconds and updated on each read. Thread-safe.</summary>
internal sealed class SmoothedRate(TimeProvider time, Func<double> total)
{
    private const double WindowSeconds = 3;
    private const double IntervalSecondsMin = 0.5;
    private readonly Lock _gate = new();
    private (long At, double Total) _last = (time.GetTimestamp(), total());
    private double _rate;

    public double PerSecond()
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_last.At).TotalSeconds is >= IntervalSecondsMin and var seconds)
            {
                double before = _last.Total;
                _last = (time.GetTimestamp(), total());
                double weight = 1 - Math.Exp(-seconds / WindowSeconds);
                _rate += weight * (Math.Max(0, (_last.Total - before) / seconds) - _rate);
            }

            return _rate;
        }
    }
}
