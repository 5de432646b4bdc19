using System.Diagnostics.Metrics;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>Kestrel's instruments for TLS, for a listener that performs its handshakes itself. They keep Kestrel's
/// names and descriptions, so that all listeners appear in the same metrics.</summary>
public sealed class KestrelInstruments(IMeterFactory meters)
{
    private const string MeterName = "Microsoft.AspNetCore.Server.Kestrel";

    public UpDownCounter<long> ActiveHandshakes { get; } = meters.Create(MeterName).CreateUpDownCounter<long>(
        "kestrel.active_tls_handshakes", "{handshake}",
        "Number of TLS handshakes that are currently in progress on the server.");

    public Histogram<double> HandshakeDuration { get; } = meters.Create(MeterName).CreateHistogram<double>(
        "kestrel.tls_handshake.duration", "s", "The duration of TLS handshakes on the server.");
}
