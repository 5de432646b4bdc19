using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Protocol.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace DynaCluster.Consensus.Ports;

/// <summary>Enables TLS on a listener, using the certificates that are current when each connection arrives.</summary>
public static class TlsListener
{
    /// <summary>The timeout for a connection's first byte, and separately for its handshake.</summary>
    internal static readonly TimeSpan HandshakeDuration = TimeSpan.FromSeconds(10);

    /// <summary>The first byte of a TLS handshake (RFC 8446, 5.1). No HTTP request starts with it.</summary>
    public const byte HandshakeRecord = 22;

    /// <param name="optionsFor">Returns the TLS options for the server name that the client requested.</param>
    /// <param name="passesClearText">Whether connections that do not start with a TLS handshake continue in plaintext.
    /// If false, they are closed.</param>
    public static void Use(
        ListenOptions listen, Func<string, SslServerAuthenticationOptions> optionsFor, bool passesClearText)
    {
        ConnectionDelegate plaintext = null!; // set when the chain is built, before any connection

        // A client that may fall back to plaintext sends the scheme "http" even over TLS.
        listen.KestrelServerOptions.AllowAlternateSchemes = true;
        if (passesClearText)
        {
            listen.Use(tls => async connection =>
            {
                if (await PeekAsync(connection) is { } first)
                {
                    await (first == HandshakeRecord ? tls : plaintext)(connection);
                }
            });
        }

        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = HandshakeDuration,
            OnConnection = async hello =>
            {
                await Task.Yield(); // on a receive thread, one handshake would delay many reads
                return optionsFor(hello.ClientHelloInfo.ServerName);
            },
        });
        listen.Use(next => plaintext = next);
    }

    /// <summary>
    /// Whether the connection uses TLS. The request's scheme is no evidence, because the sender sets it.
    /// </summary>
    public static bool IsEncrypted(HttpContext context) => context.Features[typeof(ITlsHandshakeFeature)] is not null;

    /// <summary>Whether secrets may travel on the request's connection.</summary>
    public static bool IsConfidential(HttpContext context)
        => IsEncrypted(context) || Loopback.Is(context.Connection.RemoteIpAddress);

    public static SslServerAuthenticationOptions Showing(CertificatePair pair) => new()
    {
        ServerCertificateContext = pair.Context,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
    };

    /// <summary>Requires a node certificate of the same region.</summary>
    internal static SslServerAuthenticationOptions ForNodes(NodeCertificates certificates)
    {
        CertificatePair pair = certificates.Current;
        SslServerAuthenticationOptions options = Showing(pair);
        options.AllowTlsResume = false;
        options.ClientCertificateRequired = true;
        options.CertificateChainPolicy = pair.Authorities.CreatePolicy();
        options.RemoteCertificateValidationCallback = (_, presented, _, errors) => errors == SslPolicyErrors.None
            && presented is X509Certificate2 node && NodeUri.RegionOf(node) == certificates.Region;
        return options;
    }

    /// <summary>Ends when a handshake has taken too long, or the connection is asked to close.</summary>
    public static CancellationTokenSource BeginHandshakeTimeout(ConnectionContext connection)
    {
        CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default);
        timeout.CancelAfter(HandshakeDuration);
        return timeout;
    }

    /// <returns>The connection's first byte, or null if none arrived.</returns>
    private static async Task<byte?> PeekAsync(ConnectionContext connection)
    {
        using CancellationTokenSource timeout = BeginHandshakeTimeout(connection);
        try
        {
            PipeReader input = connection.Transport.Input;
            ReadOnlySequence<byte> bytes = (await input.ReadAsync(timeout.Token)).Buffer;
            byte? first = bytes.IsEmpty ? null : bytes.FirstSpan[0];
            input.AdvanceTo(bytes.Start);
            return first;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }
}
