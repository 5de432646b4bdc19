using System.Collections.Frozen;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Telemetry.Graphs;

/// <summary>A process's measurements between two points of a graph. Values that were not measured are NaN.</summary>
public sealed class MetricInterval
{
    private static readonly string[] s_kinds = [RequestLabels.Reads, RequestLabels.Writes, RequestLabels.Statements];
    private static readonly string[] s_errors = [RequestLabels.Throttled, RequestLabels.Refused, RequestLabels.Failed];
    private static readonly FrozenDictionary<string, int> s_kindOf = s_kinds
        .SelectMany(static (kind, i) => kind.Split('|').Select(operation => KeyValuePair.Create(operation, i)))
        .ToFrozenDictionary();

    private readonly LatencyCounts[] _requests = [.. s_kinds.Select(static _ => new LatencyCounts())];
    private readonly int[] _errors = new int[s_errors.Length];
    private readonly Dictionary<string, List<double>> _observed = [];
    private readonly Dictionary<string, List<double>> _observedBefore;

    public MetricInterval(MetricInterval? before) => _observedBefore = before?._observed ?? [];

    public double Seconds { get; set; }

    /// <summary>Thread-safe.</summary>
    public void AddRequest(string operation, string outcome, double seconds)
    {
        if (s_kindOf.TryGetValue(operation, out int kind))
        {
            _requests[kind].Add(seconds);
        }

        if (outcome != RequestLabels.Ok)
        {
            Interlocked.Increment(ref _errors[Array.IndexOf(s_errors, outcome)]);
        }
    }

    /// <summary>One series of an instrument, at the end of the interval.</summary>
    public void AddObserved(string instrument, double value)
    {
        _observed.TryAdd(instrument, []);
        _observed[instrument].Add(value);
    }

    internal LatencyCounts RequestsOf(string kind) => _requests[Array.IndexOf(s_kinds, kind)];

    internal int ErrorsOf(string outcome) => _errors[Array.IndexOf(s_errors, outcome)];

    internal List<double> ValuesOf(MetricDefinition metric) => _observed.GetValueOrDefault(metric.Name, [double.NaN]);

    /// <summary>For each second, over all its series.</summary>
    internal double RateOf(MetricDefinition counter)
        => (ValuesOf(counter).Sum() - _observedBefore.GetValueOrDefault(counter.Name, [double.NaN]).Sum()) / Seconds;

    /// <summary>For a counter whose series begin with their first event, and end with their table.</summary>
    internal double RateOfRare(MetricDefinition counter)
    {
        double now = _observed.GetValueOrDefault(counter.Name, []).Sum();
        return Math.Max(0, now - _observedBefore.GetValueOrDefault(counter.Name, []).Sum()) / Seconds;
    }
}
