using System.Security.Cryptography;

namespace DynaCluster.Protocol.Security;

/// <summary>An access key ID and its secret, in the form that AWS SDKs use.</summary>
public sealed record AccessCredentials(string KeyId, string Secret)
{
    private const string Base32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private const string TemporaryPrefix = "DYNT";
    private const int IdCharacters = 16;
    private const int SecretBytes = 30;

    /// <summary>The session token of temporary credentials; null for an access key.</summary>
    public string? SessionToken { get; init; }

    /// <summary>Creates the key id and secret of temporary credentials.</summary>
    public static AccessCredentials CreateTemporary() => Create() with
    {
        KeyId = IdOf(TemporaryPrefix, SystemRandom(IdCharacters)),
    };

    /// <summary>Adds a session token from the AWS CLI's settings if a DynaCluster cluster has issued the key id for a
    /// session. With any other key id, the token is left over from other credentials.</summary>
    public AccessCredentials WithSession(string? token)
        => KeyId.StartsWith(TemporaryPrefix, StringComparison.Ordinal) ? this with { SessionToken = token } : this;

    /// <summary>Creates an access key with a 240-bit secret.</summary>
    public static AccessCredentials Create() => new(
        IdOf("DYNA", SystemRandom(IdCharacters)), Convert.ToBase64String(SystemRandom(SecretBytes)));

    /// <summary>Builds an id in IAM's format, with one character for each random byte.</summary>
    public static string IdOf(string prefix, byte[] chance)
        => prefix + string.Concat(chance.Select(static one => Base32[one % Base32.Length]));

    /// <summary>Omits the secret, so that it cannot be logged.</summary>
    public override string ToString() => KeyId;

    /// <summary>On Linux, .NET's generator loads OpenSSL, which a server without authentication never needs.</summary>
    private static byte[] SystemRandom(int count)
    {
        if (!OperatingSystem.IsLinux())
        {
            return RandomNumberGenerator.GetBytes(count);
        }

        byte[] bytes = new byte[count];
        using FileStream system = new("/dev/urandom", FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 0);
        system.ReadExactly(bytes);
        return bytes;
    }
}
