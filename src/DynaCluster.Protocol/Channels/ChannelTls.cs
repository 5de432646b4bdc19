using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Protocol.Channels;

/// <summary>
/// A channel's TLS settings. Each new connection uses the current certificates, so the channel survives certificate
/// rotation.
/// </summary>
public sealed record ChannelTls
{
    /// <summary>The CAs that issue the remote nodes' certificates. If null, the system's CAs are trusted and the host
    /// name is verified.</summary>
    public Func<Authorities>? Trusted { get; init; }

    /// <summary>The region whose node the peer must be; null for any region.</summary>
    public string? Region { get; init; }

    /// <summary>If set, the first certificate decides the region whose node every later peer must be.</summary>
    public ServerRegion? Learned { get; init; }

    /// <summary>The certificates that this end presents; null for a client.</summary>
    public NodeCertificates? Own { get; init; }

    /// <summary>Whether the channel falls back to plaintext if the handshake fails.</summary>
    public bool FallsBack { get; init; }

    /// <summary>The settings for a channel to another node of the same region; null without certificates.</summary>
    public static ChannelTls? BetweenNodes(NodeCertificates? own) => own is null ? null : new()
    {
        Trusted = () => own.Current.Authorities,
        Region = own.Region,
        Own = own,
        FallsBack = own.AllowsClearText,
    };

    /// <param name="connection">Closed if the handshake fails.</param>
    /// <exception cref="AuthenticationException">The handshake failed; the message says why.</exception>
    public async Task<Stream> ShakeHandsAsync(Stream connection, string host, CancellationToken token)
    {
        WithdrawableStream stream = new(connection, Own?.Withdrawn ?? CancellationToken.None);
        string? fault = null;
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = Trusted is null ? host : NodeUri.ServerName,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            AllowTlsResume = false, // all nodes share one server name, and connections are long-lived
            ClientCertificateContext = Own?.Current.Context,
            RemoteCertificateValidationCallback = (_, shown, _, errors)
                => (fault = FindFault(shown as X509Certificate2, errors, host)) is null,
        };
        try
        {
            fault = "the CA file for this server cannot be read";
            options.CertificateChainPolicy = Trusted?.Invoke().CreatePolicy();
            fault = null;
            await stream.AuthenticateAsClientAsync(options, token);
            return stream;
        }
        catch (Exception e)
        {
            await stream.DisposeAsync();
            token.ThrowIfCancellationRequested();
            throw new AuthenticationException(
                fault ?? $"the TLS handshake failed; the server might not use TLS ({e.Message})");
        }
    }

    private string? FindFault(X509Certificate2? shown, SslPolicyErrors errors, string host)
    {
        if (shown is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            return "the server's certificate has expired or was issued by an untrusted CA";
        }

        if (Trusted is null)
        {
            return errors == SslPolicyErrors.None ? null : $"the server's certificate is not valid for {host}";
        }

        return NodeUri.RegionOf(shown) is not { } region ? "the server's certificate is not a node certificate"
            : (Region ?? Learned?.Learn(region) ?? region) is var wanted && region != wanted
                ? $"the server's certificate is for region {region}, not {wanted}"
            : null;
    }

    private sealed class WithdrawableStream : SslStream
    {
        private readonly CancellationTokenRegistration _ending;

        public WithdrawableStream(Stream connection, CancellationToken withdrawn)
            : base(connection) => _ending = withdrawn.Register(connection.Dispose);

        public override ValueTask DisposeAsync()
        {
            _ending.Unregister();
            return base.DisposeAsync();
        }

        protected override void Dispose(bool disposing)
        {
            _ending.Unregister();
            base.Dispose(disposing);
        }
    }
}
