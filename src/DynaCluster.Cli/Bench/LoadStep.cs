namespace DynaCluster.Cli.Bench;

/// <summary>A load at one rate.</summary>
/// <param name="Rate">Operations per second, on a fixed schedule. With 0, each connection sends as soon as it is free,
/// which measures peak throughput.</param>
internal sealed record LoadStep(LoadMix Mix, double Rate, TimeSpan Duration)
{
    public const int ConnectionsDefault = 128;

    /// <summary>The most operations in flight. A step opens no more connections than its rate, so none is idle for
    /// long enough to be closed.</summary>
    public int Connections { get; init; } = ConnectionsDefault;

    /// <summary>For how long after the duration operations that are behind the schedule are still sent.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Ends the schedule early. The operations that were due are still measured.</summary>
    public CancellationToken Until { get; init; }

    /// <summary>Is called on the connections' threads after each successful operation, with the seconds from the start
    /// of the step to its scheduled time, and its latency in seconds. It must not block.</summary>
    public Action<LoadOperation, double, double>? Observer { get; init; }
}
