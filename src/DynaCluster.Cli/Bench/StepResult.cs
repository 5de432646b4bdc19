namespace DynaCluster.Cli.Bench;

/// <summary>The measurements of a <see cref="LoadStep"/>. They can be read while it runs. Thread-safe.</summary>
internal sealed class StepResult(LoadStep step, int connections)
{
    private const int FailureKindsMax = 16;

    private readonly Dictionary<string, (CallFailure First, long Count)> _failures = [];
    private long _succeeded;
    private long _throttled;
    private long _errors;
    private long _busyMicroseconds;

    public LoadStep Step => step;

    /// <summary>The connections that the step used.</summary>
    public int Connections => connections;

    /// <summary>From the scheduled time to the response, for successful operations. An operation that was never sent
    /// counts with the time that it had waited when the step ended.</summary>
    public LatencyDistribution Latency { get; } = new();

    /// <summary>The latency of each operation of the mix.</summary>
    public IReadOnlyDictionary<LoadOperation, LatencyDistribution> Operations { get; } =
        step.Mix.Weights.ToDictionary(static one => one.Operation, static _ => new LatencyDistribution());

    /// <summary>How much too late the generator sent operations for which a connection was free.</summary>
    public LatencyDistribution SendDelay { get; } = new();

    /// <summary><see cref="Latency"/> without each operation's <see cref="SendDelay"/>.</summary>
    public LatencyDistribution LatencyWithoutDelay { get; } = new();

    public long Succeeded => Volatile.Read(ref _succeeded);

    public long Throttled => Volatile.Read(ref _throttled);

    /// <summary>Failed operations other than throttled ones.</summary>
    public long Errors => Volatile.Read(ref _errors);

    /// <summary>Operations that were due, but found no free connection before the step ended.</summary>
    public long Unsent { get; private set; }

    /// <summary>The time so far, and at the end the time until the last response.</summary>
    public double Seconds { get; set; }

    /// <summary>The CPU time of this whole process during the step.</summary>
    public TimeSpan Cpu { get; set; }

    /// <summary>Successful operations per second.</summary>
    public double PerSecond => Seconds > 0 ? Succeeded / Seconds : 0;

    public long Sent => Succeeded + Throttled + Errors;

    /// <summary>Every operation that was due has succeeded.</summary>
    public bool IsClean => Succeeded > 0 && Throttled + Errors + Unsent == 0;

    /// <summary>The mean time from sending an operation to its response or failure.</summary>
    public double ServiceSeconds => Volatile.Read(ref _busyMicroseconds) / 1e6 / Math.Max(1, Sent);

    /// <summary>The first failure of each type, with the number of that type. The most frequent comes first.</summary>
    public IReadOnlyList<(CallFailure First, long Count)> Failures
    {
        get
        {
            lock (_failures)
            {
                return [.. _failures.Values.OrderByDescending(static one => one.Count)];
            }
        }
    }

    /// <summary>The arguments are in seconds.</summary>
    public void AddSuccess(LoadOperation operation, double latency, double sendDelay, double service)
    {
        Interlocked.Increment(ref _succeeded);
        Interlocked.Add(ref _busyMicroseconds, (long)(service * 1e6));
        Latency.Add(latency);
        Operations[operation].Add(latency);
        SendDelay.Add(sendDelay);
        LatencyWithoutDelay.Add(latency - sendDelay);
    }

    public void AddFailure(CallFailure failure, double service)
    {
        Interlocked.Increment(ref failure.IsThrottling ? ref _throttled : ref _errors);
        Interlocked.Add(ref _busyMicroseconds, (long)(service * 1e6));
        lock (_failures)
        {
            if (_failures.TryGetValue(failure.Type, out (CallFailure First, long Count) known)
                || _failures.Count < FailureKindsMax)
            {
                _failures[failure.Type] = (known.First ?? failure, known.Count + 1);
            }
        }
    }

    /// <summary>Call it after the connections have ended.</summary>
    public void AddUnsent(long count, double waited)
    {
        Unsent += count;
        Latency.Add(waited, count);
        LatencyWithoutDelay.Add(waited, count);
    }
}
