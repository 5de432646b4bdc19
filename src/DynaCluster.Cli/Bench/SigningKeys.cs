using System.Text;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Bench;

/// <summary>The parts of a signature that all requests of one second share, in UTF-8.</summary>
/// <param name="Headers">The lines of x-amz-date and x-amz-security-token in the request.</param>
/// <param name="CanonicalHeaders">The same lines in the canonical request.</param>
/// <param name="Preamble">The string to sign, up to the hash of the canonical request.</param>
/// <param name="Authorization">The header's value, up to the signature.</param>
internal sealed record SigningKey(
    long Second, byte[] Key, byte[] Headers, byte[] CanonicalHeaders, byte[] Names, byte[] Preamble,
    byte[] Authorization);

/// <summary>Derives a <see cref="SigningKey"/> once a second for all connections of a load. Thread-safe.</summary>
internal sealed class SigningKeys(LoadTarget target)
{
    private readonly Lock _gate = new();
    private volatile SigningKey? _current;

    public LoadTarget Target => target;

    public SigningKey Current()
    {
        DateTimeOffset now = target.Time.GetUtcNow();
        SigningKey? known = _current;
        if (known?.Second == now.ToUnixTimeSeconds())
        {
            return known;
        }

        // While one thread renews the credentials, the others keep the previous second's key, which is still valid.
        if (!_gate.TryEnter(known is null ? Timeout.Infinite : 0))
        {
            return known!; // without a key, the wait has no limit
        }

        try
        {
            return _current = _current is { } newer && newer.Second == now.ToUnixTimeSeconds() ? newer : Derive(now);
        }
        finally
        {
            _gate.Exit();
        }
    }

    private SigningKey Derive(DateTimeOffset now)
    {
        AccessCredentials credentials = target.Credentials();
        string time = SigV4.TimeOf(now);
        string scope = $"{time[..SigV4.DayLength]}/{target.Region}/dynamodb/{SigV4.Terminator}";
        string? session = credentials.SessionToken;
        string lines = $"x-amz-date:{time}\n" + (session is null ? "" : $"x-amz-security-token:{session}\n");
        string names = $"host;x-amz-date;{(session is null ? "" : "x-amz-security-token;")}x-amz-target";
        byte[] key = SigV4.DeriveKey(credentials.Secret, scope);
        return new SigningKey(
            now.ToUnixTimeSeconds(),
            _current is { } old && old.Key.AsSpan().SequenceEqual(key) ? old.Key : key, // compared by reference
            Encoding.UTF8.GetBytes(lines.Replace("\n", "\r\n", StringComparison.Ordinal)),
            Encoding.UTF8.GetBytes(lines),
            Encoding.UTF8.GetBytes(names),
            Encoding.UTF8.GetBytes($"{SigV4.Algorithm}\n{time}\n{scope}\n"),
            Encoding.UTF8.GetBytes(
                $"{SigV4.Algorithm} Credential={credentials.KeyId}/{scope}, SignedHeaders={names}, Signature="));
    }
}
