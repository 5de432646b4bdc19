using System.Buffers.Text;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Placement.Identity;

/// <summary>
/// Encrypts and decrypts session tokens. A token is a format byte and a <see cref="SessionToken"/> that is encrypted
/// with the cluster's current sealing key, in URL-safe Base64. So any node can open it, and a rotation ends it.
/// </summary>
public static class SessionTokens
{
    private const byte Format = 1;

    /// <summary>No access key id contains a zero byte, so a stored secret can never pass as a token.</summary>
    private static ReadOnlySpan<byte> Associated => "session\0"u8;

    /// <summary>The keyring must have the catalog's sealing key.</summary>
    public static string Seal(SessionToken session, Keyring keyring, CatalogSnapshot catalog)
        => Base64Url.EncodeToString(
            [Format, .. keyring.Encrypt(catalog.Identities.SealingKey, session.ToByteArray(), Associated)]);

    /// <returns>Null unless this cluster issued the token for this key id. It may have expired.</returns>
    public static SessionToken? Open(string token, ReadOnlySpan<char> keyId, Keyring keyring, CatalogSnapshot catalog)
        => token.Length <= Limits.SessionTokenLengthMax && Base64Url.IsValid(token)
            && Base64Url.DecodeFromChars(token) is [Format, .. var box]
            && keyring.Decrypt(catalog.Identities.SealingKey, box, Associated) is { } bytes
            && SessionToken.Parser.ParseFrom(bytes) is var session
            && session.ClusterId == catalog.Cluster.ClusterId && keyId.SequenceEqual(session.KeyId)
                ? session
                : null;
}
