using System.Buffers.Text;
using System.Security.Cryptography;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Replication.Services;

/// <summary>The invitation tokens that operators pass from one region to another.</summary>
internal static class Invitations
{
    private const int SecretBytes = 24;

    public static InvitationToken Create(RegionDefinition own)
        => new() { Region = own, Secret = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(SecretBytes)) };

    public static string Format(InvitationToken token) => Base64Url.EncodeToString(token.ToByteArray());

    /// <summary>Parses a token, ignoring spaces and line breaks.</summary>
    /// <returns>Null if the text is not a token, or is truncated.</returns>
    public static InvitationToken? Parse(string text)
    {
        try
        {
            InvitationToken token = InvitationToken.Parser.ParseFrom(Base64Url.DecodeFromChars(text));
            return token is { Region: not null, Secret.Length: SecretBytes } ? token : null;
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>The hash that the catalog stores instead of a secret; empty if the secret is empty.</summary>
    public static ByteString HashOf(ByteString secret)
        => secret.IsEmpty ? secret : ByteString.CopyFrom(SHA256.HashData(secret.Span));
}
