using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using DynaCluster.Telemetry.Metrics;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Server.Listeners.Loops;

/// <summary>Records the TLS handshakes of <see cref="LoopConnection"/>s in the metrics in which Kestrel records those
/// of the other listeners.</summary>
internal sealed class HandshakeMetrics(KestrelInstruments kestrel)
{
    /// <param name="handshake">Performs the handshake, and returns the protocol that it has chosen.</param>
    public async Task RecordAsync(ConnectionContext connection, Func<Task<SslProtocols>> handshake)
    {
        IPEndPoint local = (IPEndPoint)connection.LocalEndPoint!; // a TCP connection has one
        TagList listener = new()
        {
            { "server.address", local.Address.ToString() },
            { "server.port", local.Port },
            { "network.type", local.AddressFamily == AddressFamily.InterNetworkV6 ? "ipv6" : "ipv4" },
            { "network.transport", "tcp" },
        };
        TagList result = listener;
        long begun = TimeProvider.System.GetTimestamp();
        kestrel.ActiveHandshakes.Add(1, listener);
        try
        {
            result.Add("tls.protocol.version", await handshake() == SslProtocols.Tls13 ? "1.3" : "1.2");
        }
        catch (Exception failure)
        {
            result.Add("error.type", failure.GetType().FullName);
            connection.Features.Get<IConnectionMetricsTagsFeature>()?.Tags
                .Add(new("error.type", "tls_handshake_failed"));
            throw;
        }
        finally
        {
            kestrel.ActiveHandshakes.Add(-1, listener);
            kestrel.HandshakeDuration.Record(TimeProvider.System.GetElapsedTime(begun).TotalSeconds, result);
        }
    }
}
