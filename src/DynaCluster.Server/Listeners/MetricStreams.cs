using System.Diagnostics.Metrics;
using DynaCluster.Telemetry.Metrics;
using OpenTelemetry.Metrics;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Selects the metrics that the server exports. OpenTelemetry allocates 144 KB for the 2,000 possible series of each
/// metric in advance, so the metrics that can have only a few series get a lower limit.
/// </summary>
public static class MetricStreams
{
    /// <summary>The runtime labels its metrics by heap generation or CPU mode, and only exceptions by type.</summary>
    private const int RuntimeSeriesMax = 16;

    private static readonly HashSet<string> s_unlabelled =
        [.. MetricList.All.Where(static metric => metric.Labels.Count == 0).Select(static metric => metric.Name)];

    public static MeterProviderBuilder AddServerMetrics(this MeterProviderBuilder metrics)
        => metrics.AddMeter([.. MetricList.Meters]).AddView(LimitOf);

    /// <returns>Null for OpenTelemetry's default limit.</returns>
    public static MetricStreamConfiguration? LimitOf(Instrument instrument)
        => s_unlabelled.Contains(instrument.Name) ? new() { CardinalityLimit = 1 }
            : instrument is { Meter.Name: "System.Runtime", Name: not "dotnet.exceptions" }
                ? new() { CardinalityLimit = RuntimeSeriesMax }
            : null;
}
