namespace DynaCluster.Node.Telemetry;

/// <summary>How fast a total grows, averaged over a few seconds. It is updated by those who read it. Thread-safe.
/// </summary>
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
