namespace DynaCluster.Capacity.Coordinating;

/// <summary>What all routers have reported for one bucket in one minute. Units are in halves.</summary>
/// <param name="Number">Unix time divided by a minute.</param>
/// <param name="Excess">What was consumed above a limit that is not enforced.</param>
/// <param name="Limit">The provisioned units or the ceiling at the time, in whole units per second.</param>
internal record struct Minute(long Number, long Halves, long Replicated, long Throttled, double Excess, long Limit);

/// <summary>The last hour of a bucket, by minute. Not thread-safe.</summary>
internal sealed class MinuteLog
{
    public const int Length = 60;
    public const long MinuteMs = 60_000;

    /// <summary>Routers report when a minute has ended, so what arrives so soon afterwards still belongs to it.
    /// </summary>
    public const long LagMs = 1_500;

    private Minute[]? _minutes;

    public static long MinuteAt(long unixMs) => (unixMs - LagMs) / MinuteMs;

    public ref Minute Open(long number)
    {
        ref Minute minute = ref (_minutes ??= new Minute[Length])[number % Length];
        if (minute.Number != number)
        {
            minute = new Minute { Number = number };
        }

        return ref minute;
    }

    /// <returns>Null if nothing was noted for that minute.</returns>
    public Minute? Find(long number)
        => _minutes?[number % Length] is { } found && found.Number == number ? found : null;
}
