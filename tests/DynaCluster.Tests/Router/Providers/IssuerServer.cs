using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using DynaCluster.Router.Requests;

namespace DynaCluster.Tests.Router.Providers;

/// <summary>The HTTPS server of every host under .example, behind a fake connector that leads only here.</summary>
internal sealed class IssuerServer : IDisposable
{
    public const string Discovery = "/.well-known/openid-configuration";

    private readonly X509Certificate2 _certificate = CreateCertificate();

    public string Authority => _certificate.ExportCertificatePem();

    /// <summary>The body by the path, or the whole response if it begins with HTTP. Other paths have the status 503.
    /// </summary>
    public ConcurrentDictionary<string, string> Pages { get; } = [];

    public Dictionary<string, string> Addresses { get; } = [];
    public ConcurrentQueue<string> Requests { get; } = [];
    public ConcurrentQueue<IPAddress> Connections { get; } = [];

    /// <summary>Completes with the first request.</summary>
    public TaskCompletionSource Called { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Responses wait for it.</summary>
    public Task Released { get; set; } = Task.CompletedTask;

    public ProviderNetwork Network => new(
        (host, _) => Task.FromResult<IPAddress[]>([IPAddress.Parse(Addresses.GetValueOrDefault(host, "192.0.2.1"))]),
        ConnectAsync);

    public void Dispose() => _certificate.Dispose();

    private static X509Certificate2 CreateCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=issuer", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("issuer.example");
        names.AddDnsName("keys.example");
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
    }

    private async Task<Stream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken token)
    {
        Connections.Enqueue(addresses[0]);
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Stream client = await ProviderNetwork.Sockets.ConnectAsync(
            [IPAddress.Loopback], ((IPEndPoint)listener.LocalEndpoint).Port, token);
        _ = ServeAsync(await listener.AcceptTcpClientAsync(token));
        return client;
    }

    private async Task ServeAsync(TcpClient peer)
    {
        try
        {
            await using SslStream stream = new(peer.GetStream());
            await stream.AuthenticateAsServerAsync(_certificate);
            using StreamReader reader = new(stream);
            string path = (await reader.ReadLineAsync())?.Split(' ')[1] ?? "";
            while (await reader.ReadLineAsync() is { Length: > 0 })
            {
                // The headers do not matter.
            }

            Requests.Enqueue(path);
            Called.TrySetResult();
            await Released;
            string page = Pages.GetValueOrDefault(path, "HTTP/1.1 503 Down\r\nConnection: close\r\n\r\n");
            await stream.WriteAsync(Encoding.UTF8.GetBytes(
                page.StartsWith("HTTP", StringComparison.Ordinal) ? page : $"HTTP/1.0 200 OK\r\n\r\n{page}"));
            await stream.ShutdownAsync();
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            // The client has rejected the certificate or the response.
        }
        finally
        {
            peer.Dispose();
        }
    }
}
