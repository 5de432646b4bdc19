using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Providers;

/// <summary>Fetches a registered provider's discovery document and its keys, and nothing else (hazard I1).</summary>
internal sealed class ProviderDiscovery(ProviderNetwork network, TimeProvider time)
{
    /// <summary>The size of a provider's discovery document or key set.</summary>
    internal const int ProviderResponseBytesMax = 256 * 1024;

    private static readonly TimeSpan s_durationMax = TimeSpan.FromSeconds(5);

    /// <summary>The link-local ranges, and the range of EC2's metadata service for IPv6.</summary>
    private static readonly IPNetwork[] s_forbidden =
        [IPNetwork.Parse("169.254.0.0/16"), IPNetwork.Parse("fe80::/10"), IPNetwork.Parse("fd00:ec2::/64")];

    /// <exception cref="IOException">It failed. The message says why.</exception>
    public async Task<ProviderMetadata> FetchAsync(AccessRecord provider)
    {
        string issuer = AccessRecord.IssuerScheme + provider.Name;
        using CancellationTokenSource deadline = new(s_durationMax, time);
        using SocketsHttpHandler handler = CreateHandler(provider);
        using HttpClient client = new(handler) { MaxResponseContentBufferSize = ProviderResponseBytesMax };
        client.DefaultRequestHeaders.UserAgent.ParseAdd("DynaCluster");
        try
        {
            Uri discovery = new(issuer.TrimEnd('/') + "/.well-known/openid-configuration");
            JsonElement document = JsonElement.Parse(await GetAsync(client, discovery, deadline.Token));
            if (!document.TryGetProperty("issuer", out JsonElement named) || !named.ValueEquals(issuer))
            {
                throw new FormatException($"The discovery document does not have the issuer {issuer}");
            }

            Uri keys = UrlOf(document, "jwks_uri")
                ?? throw new FormatException("The discovery document has no jwks_uri with HTTPS");
            return new ProviderMetadata(await GetAsync(client, keys, deadline.Token))
            {
                AuthorizationEndpoint = UrlOf(document, "authorization_endpoint"),
                TokenEndpoint = UrlOf(document, "token_endpoint"),
                Scopes = document.TryGetProperty("scopes_supported", out JsonElement scopes)
                    ? [.. scopes.EnumerateArray().Select(static scope => scope.ToString())]
                    : [],
            };
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or FormatException
            or JsonException or InvalidOperationException)
        {
            throw new IOException(e switch
            {
                OperationCanceledException => $"There was no response within {s_durationMax.TotalSeconds} s",
                JsonException or InvalidOperationException => "The discovery document is malformed",
                _ => e.GetBaseException().Message.TrimEnd('.'),
            });
        }
    }

    private static async Task<string> GetAsync(HttpClient client, Uri url, CancellationToken token)
    {
        using HttpResponseMessage response = await client.GetAsync(url, token);
        return response.StatusCode == HttpStatusCode.OK
            ? Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(token))
            : throw new HttpRequestException($"{url.AbsoluteUri} returned the status {(int)response.StatusCode}");
    }

    /// <summary>The host is also written into the console's content security policy.</summary>
    private static Uri? UrlOf(JsonElement document, string name)
        => document.TryGetProperty(name, out JsonElement value)
            && Uri.TryCreate(value.GetString(), UriKind.Absolute, out Uri? url) && url.Scheme == Uri.UriSchemeHttps
            && url.Authority.All(static c => char.IsAsciiLetterOrDigit(c) || "._:-[]".Contains(c))
            ? url
            : null;

    /// <summary>A proxy is never used, because the address behind it could not be checked.</summary>
    private SocketsHttpHandler CreateHandler(AccessRecord provider) => new()
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ConnectCallback = ConnectAsync,
        SslOptions =
        {
            CertificateChainPolicy = provider.Authority.Length > 0
                ? Authorities.FromPem(provider.Authority, provider.Name).CreatePolicy()
                : new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true },
        },
    };

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
    {
        (string host, int port) = (context.DnsEndPoint.Host.Trim('[', ']'), context.DnsEndPoint.Port);
        IPAddress[] addresses = IPAddress.TryParse(host, out IPAddress? literal)
            ? [literal]
            : await network.ResolveAsync(host, token);
        return addresses.Select(AddressRange.Normalize).OfType<IPAddress>()
            .Any(static address => s_forbidden.Any(range => range.Contains(address)))
            ? throw new IOException($"{host} has a link-local address")
            : await network.ConnectAsync(addresses, port, token);
    }
}
