using System.Globalization;
using DynaCluster.Server.Listeners;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;
using DynaCluster.Telemetry.Traces;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace DynaCluster.Server.Composition;

/// <summary>
/// Exports traces and metrics to the endpoint set by OpenTelemetry's environment variables. Data that the collector
/// does not accept is dropped, so no request waits for the export.
/// </summary>
internal sealed class OtlpExport : IDisposable
{
    private const double SampledShare = 0.001;

    /// <summary>For each signal; both fit between the server's own stop and a container engine's patience.</summary>
    private const int FlushMilliseconds = 500;

    private readonly ExportFailures _failures;
    private readonly OpenTelemetrySdk _sdk;

    private OtlpExport(ServerOptions options, ExportFailures failures, bool hasTraces, bool hasMetrics)
    {
        (_failures, HasMetrics) = (failures, hasMetrics);
        _sdk = OpenTelemetrySdk.Create(sdk =>
        {
            sdk.UseOtlpExporter().ConfigureResource(process => process
                .AddService("dynacluster")
                .AddAttributes(
                [
                    new("cloud.region", options.Region), new("cloud.availability_zone", options.Zone),
                    new("host.name", Environment.MachineName),
                ])
                .AddEnvironmentVariableDetector()); // once more, so that the variables win
            if (hasTraces)
            {
                sdk.WithTracing(AddSpans);
            }

            if (hasMetrics)
            {
                sdk.WithMetrics(AddMetrics);
            }
        });
    }

    public bool HasMetrics { get; }

    /// <summary>Before the doors are built.</summary>
    /// <returns>Null: nothing is asked for.</returns>
    public static OtlpExport? Start(ServerOptions options, ILogger log)
    {
        (bool hasTraces, bool hasMetrics) = (IsAskedFor("traces", log), IsAskedFor("metrics", log));
        if (!hasTraces && !hasMetrics)
        {
            return null;
        }

        // By the specification a timeout of 0 means no limit, but the library rejects it.
        foreach (string timeout in ExporterVariables().Where(
            static name => name.EndsWith("_TIMEOUT", StringComparison.Ordinal) && Find(name) == "0"))
        {
            Environment.SetEnvironmentVariable(timeout, int.MaxValue.ToString(CultureInfo.InvariantCulture));
        }

        ExportFailures failures = new(log, TimeProvider.System);
        try
        {
            return new OtlpExport(options, failures, hasTraces, hasMetrics);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // The library has no exception type for bad settings. Its message may quote a header with a secret.
            failures.Dispose();
            log.ExportMisconfigured(fault.GetType().Name, string.Join(", ", ExporterVariables()));
            return null;
        }
    }

    public void Dispose()
    {
        _sdk.TracerProvider.Shutdown(FlushMilliseconds);
        _sdk.MeterProvider.Shutdown(FlushMilliseconds);
        _failures.Dispose();
        _sdk.Dispose();
    }

    private static void AddSpans(TracerProviderBuilder traces)
    {
        traces.AddSource(Spans.SourceName);
        if (Find("OTEL_TRACES_SAMPLER") is null)
        {
            traces.SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(SampledShare)));
        }
    }

    private static void AddMetrics(MeterProviderBuilder metrics)
    {
        metrics.AddServerMetrics();
        if (Find("OTEL_METRICS_EXEMPLAR_FILTER") is null)
        {
            metrics.SetExemplarFilter(ExemplarFilterType.TraceBased);
        }
    }

    /// <summary>The library does not know OTEL_…_EXPORTER, and takes localhost for an endpoint that it cannot read. The
    /// variables may be meant for another program, so they never refuse a start.</summary>
    private static bool IsAskedFor(string signal, ILogger log)
    {
        string own = $"OTEL_EXPORTER_OTLP_{signal.ToUpperInvariant()}_ENDPOINT";
        string variable = Find(own) is null ? "OTEL_EXPORTER_OTLP_ENDPOINT" : own;
        string exporters = Find($"OTEL_{signal.ToUpperInvariant()}_EXPORTER") ?? "otlp";
        if (Find(variable) is not { } endpoint || !exporters.Contains("otlp", StringComparison.OrdinalIgnoreCase)
            || (bool.TryParse(Find("OTEL_SDK_DISABLED"), out bool isDisabled) && isDisabled))
        {
            return false;
        }

        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? collector)
            || collector.Scheme is not ("http" or "https"))
        {
            log.ExportRefused(signal, variable);
            return false;
        }

        log.Exporting(signal, collector.Authority);
        return true;
    }

    private static IEnumerable<string> ExporterVariables() => Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Where(static name => name.StartsWith("OTEL_", StringComparison.Ordinal)).Order(StringComparer.Ordinal);

    private static string? Find(string variable)
        => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value ? value : null;
}
