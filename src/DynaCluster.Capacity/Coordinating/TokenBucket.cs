namespace DynaCluster.Capacity.Coordinating;

/// <summary>A balance that grows at a rate. It holds at most a number of seconds of that rate, and owes at most as
/// many. It starts with one second's worth. Not thread-safe.</summary>
/// <param name="nowMs">The time of a monotonic clock, as in all methods.</param>
internal sealed class TokenBucket(double rate, double seconds, long nowMs)
{
    private long _atMs = nowMs;
    private double _balance = rate;

    public double Rate { get; private set; } = rate;

    public double Balance
    {
        get => Math.Clamp(_balance, -Rate * seconds, Rate * seconds);
        set => _balance = value;
    }

    /// <param name="newRate">The rate from now on.</param>
    public void Advance(long toMs, double newRate)
    {
        _balance = Math.Min(Balance + (Rate * Math.Max(0, toMs - _atMs) / 1000), Rate * seconds);
        (_atMs, Rate) = (Math.Max(_atMs, toMs), newRate);
    }
}
