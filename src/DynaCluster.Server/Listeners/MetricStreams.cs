using System.Diagnostics.Metrics;
using DynaCluster.Model;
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

    /// <summary>For labels whose values the code lists.</summary>
    private const int ListedSeriesMax = 64;

    /// <summary>Groups never merge, so a process sees at most the catalog's and the largest number of others.</summary>
    private const int GroupSeriesMax = Limits.DataGroupsMax + 1;

    private static readonly Dictionary<string, int?> s_limits =
        MetricList.All.ToDictionary(static metric => metric.Name, static metric => metric.Labels switch
        {
            [] => 1,
            ["group"] => GroupSeriesMax,
            ["kind"] or ["kind", "result"] or ["result"] or ["source"] or ["state"] or ["version"] => ListedSeriesMax,
            _ => default(int?),
        });

    public static MeterProviderBuilder AddServerMetrics(this MeterProviderBuilder metrics)
        => metrics.AddMeter([.. MetricList.Meters]).AddView(LimitOf);

    /// <returns>Null for OpenTelemetry's default limit.</returns>
    public static MetricStreamConfiguration? LimitOf(Instrument instrument)
        => s_limits.GetValueOrDefault(instrument.Name) is { } limit ? new() { CardinalityLimit = limit }
            : instrument is { Meter.Name: "System.Runtime", Name: not "dotnet.exceptions" }
                ? new() { CardinalityLimit = RuntimeSeriesMax }
            : null;
}
