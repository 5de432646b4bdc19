using System.Collections.Concurrent;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Protocol.Channels;

/// <summary>The credentials and region used to sign a channel's calls.</summary>
public sealed record CallSigning(AccessCredentials Credentials, string Region, TimeProvider Time)
{
    /// <summary>If set, it supplies the credentials for each new signature.</summary>
    public Func<AccessCredentials>? Renew { get; init; }

    /// <summary>Calls are signed for the server's region, and for <see cref="Region"/> only if it names none.</summary>
    public bool UsesServerRegion { get; init; }
}

/// <summary>
/// Signs gRPC calls. Each method's signature is reused for a minute, so a call costs the client and the server only a
/// cache lookup.
/// </summary>
internal sealed class CallSigner(CallSigning signing, string host, HttpMessageHandler transport)
    : DelegatingHandler(transport)
{
    private const string TokenHeader = "x-amz-security-token";
    private const string ProbePath = "/dynacluster.v1.Admin/Region";

    private static readonly TimeSpan s_ageMax = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, Signed> _byPath = new(StringComparer.Ordinal);

    /// <summary>Null if the region is specified.</summary>
    public ServerRegion? Learned { get; init; }

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
        => Learned is { Name: null } unknown
            ? LearnAndSendAsync(unknown, request, cancellationToken)
            : SignAndSendAsync(request, cancellationToken);

    /// <summary>Calls a method that does not exist, so the server rejects it without any effect.</summary>
    private async Task<HttpResponseMessage> LearnAndSendAsync(
        ServerRegion region, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using HttpRequestMessage probe = new(HttpMethod.Post, new Uri(request.RequestUri!, ProbePath)) // gRPC sets it
        {
            Version = request.Version,
            VersionPolicy = request.VersionPolicy,
            Content = new ByteArrayContent([]) { Headers = { ContentType = new("application/grpc") } },
        };
        foreach (KeyValuePair<string, object?> option in request.Options) // they select the connection
        {
            probe.Options.TryAdd(option.Key, option.Value);
        }

        using (HttpResponseMessage response = await base.SendAsync(probe, cancellationToken))
        {
            region.Learn(response.Headers.TryGetValues(ServerRegion.Header, out IEnumerable<string>? named)
                ? named.First()
                : signing.Region);
        }

        return await SignAndSendAsync(request, cancellationToken);
    }

    private Task<HttpResponseMessage> SignAndSendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string path = request.RequestUri!.AbsolutePath; // gRPC sets it
        DateTimeOffset now = signing.Time.GetUtcNow();
        if (!_byPath.TryGetValue(path, out Signed? signed) || (now - signed.At).Duration() > s_ageMax)
        {
            string time = SigV4.TimeOf(now);
            AccessCredentials credentials = signing.Renew?.Invoke() ?? signing.Credentials;
            (string, string)[] token = credentials.SessionToken is { } session ? [(TokenHeader, session)] : [];
            _byPath[path] = signed = new Signed(now, time, credentials.SessionToken, SigV4.Authorize(
                credentials, $"{Learned?.Name ?? signing.Region}/{SigV4.CallService}", path,
                [("host", host), ("x-amz-date", time), .. token], SigV4.UnsignedPayload));
        }

        request.Headers.Host = host;
        request.Headers.TryAddWithoutValidation("x-amz-date", signed.Time);
        request.Headers.TryAddWithoutValidation("authorization", signed.Authorization);
        if (signed.Token is not null)
        {
            request.Headers.TryAddWithoutValidation(TokenHeader, signed.Token);
        }

        return base.SendAsync(request, cancellationToken);
    }

    private sealed record Signed(DateTimeOffset At, string Time, string? Token, string Authorization);
}
