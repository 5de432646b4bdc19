namespace DynaCluster.Cli.Bench;

/// <summary>How the generator, and not the server, made a rate miss its target.</summary>
internal enum GeneratorLimit
{
    /// <summary>It used nearly all of its processors.</summary>
    Cpu,

    /// <summary>Its threads woke up late.</summary>
    Late,

    /// <summary>All connections were busy, although the server responded as fast as when it was idle.</summary>
    Connections,
}

/// <summary>The verdict on one measured rate.</summary>
/// <param name="TargetMs">The p99 to hold.</param>
/// <param name="IdleServiceSeconds">The mean time from a request to its response without other load.</param>
/// <param name="Processors">The number that the generator may use.</param>
internal sealed record RatePoint(StepResult Result, double TargetMs, double IdleServiceSeconds, int Processors)
{
    /// <summary>Near this share of its processors or connections, operations queue in the generator.</summary>
    private const double BusyShare = 0.85;

    /// <summary>A saturated server responds more slowly than this, compared with an idle one.</summary>
    private const double SlowdownMax = 1.5;

    public int Rate => (int)Result.Step.Rate;

    /// <summary>A single error, throttled or unsent operation fails a rate.</summary>
    public bool Holds => Result.IsClean && Result.Latency.P99 <= TargetMs;

    public bool IsOverloaded => Result.PerSecond < 0.9 * Rate;

    /// <summary>The generator's CPU time per second.</summary>
    public double Cores => Result.Cpu.TotalSeconds / Result.Seconds;

    /// <summary>Null if the rate holds, or if nothing shows that the generator is the reason.</summary>
    public GeneratorLimit? Limit => Holds || Result.Throttled + Result.Errors > 0 ? null
        : Cores >= BusyShare * Processors ? GeneratorLimit.Cpu
        : Result.SendDelay.P99 > (Result.LatencyWithoutDelay.P99 <= TargetMs ? TargetMs / 4 : TargetMs)
            ? GeneratorLimit.Late
        : Result.PerSecond * Result.ServiceSeconds >= BusyShare * Result.Connections
            && Result.ServiceSeconds <= SlowdownMax * IdleServiceSeconds ? GeneratorLimit.Connections
        : null;

    /// <summary>A few words for a table.</summary>
    public string Verdict => Holds ? "holds"
        : Result.Errors > 0 ? "errors"
        : Result.Throttled > 0 ? "throttled"
        : Limit is not null ? "generator"
        : IsOverloaded || Result.Unsent > 0 ? "overloaded"
        : "too slow";

    /// <summary>Why the rate does not hold, and what to do if the generator is the reason.</summary>
    public string Explanation => Limit switch
    {
        GeneratorLimit.Cpu => $"The generator was the limit at {Rate:N0}/s: it used {Cores:F1} of its {Processors} "
            + "cores. Run it on a larger machine, or on several machines at once.",
        GeneratorLimit.Late => $"The generator was the limit at {Rate:N0}/s: it sent 1% of the requests "
            + $"{BenchReport.Milliseconds(Result.SendDelay.P99)} ms or more too late. Run it on a machine with idle "
            + "cores.",
        GeneratorLimit.Connections => $"The generator was the limit at {Rate:N0}/s: all its connections were busy, but "
            + $"the server had not slowed down. Raise --connections above {Result.Connections}.",
        _ when Result.Failures is [var (first, _), ..] => $"At {Rate:N0}/s, {Result.Throttled:N0} operations were "
            + $"throttled and {Result.Errors:N0} failed. The most frequent error was {first}",
        _ => $"At {Rate:N0}/s, the server completed {Result.PerSecond:N0}/s with a p99 of "
            + $"{BenchReport.Milliseconds(Result.Latency.P99)} ms.",
    };
}
