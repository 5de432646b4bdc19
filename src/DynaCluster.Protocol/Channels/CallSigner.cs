using System.Collections.Concurrent;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Protocol.Channels;

/// <summary>The credentials and region used to sign a channel's calls.</summary>
public sealed record CallSigning(AccessCredentials Credentials, string Region, TimeProvider Time)
{
    /// <summary>If set, it supplies the credentials for each new signature.</summary>
    public Func<AccessCredentials>? Renew { get; init; }
}

/// <summary>
/// Signs gRPC calls. Each method's signature is reused for a minute, so a call costs the client and the server only a
/// cache lookup.
/// </summary>
internal sealed class CallSigner(CallSigning signing, string host, HttpMessageHandler transport)
    : DelegatingHandler(transport)
{
    private const string TokenHeader = "x-amz-security-token";

    private static readonly TimeSpan s_ageMax = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, Signed> _byPath = new(StringComparer.Ordinal);

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string path = request.RequestUri!.AbsolutePath; // gRPC sets it
        DateTimeOffset now = signing.Time.GetUtcNow();
        if (!_byPath.TryGetValue(path, out Signed? signed) || (now - signed.At).Duration() > s_ageMax)
        {
            string time = SigV4.TimeOf(now);
            AccessCredentials credentials = signing.Renew?.Invoke() ?? signing.Credentials;
            (string, string)[] token = credentials.SessionToken is { } session ? [(TokenHeader, session)] : [];
            _byPath[path] = signed = new Signed(now, time, credentials.SessionToken, SigV4.Authorize(
                credentials, $"{signing.Region}/{SigV4.CallService}", path,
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
