using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using Google.Protobuf;

namespace DynaCluster.Replication;

/// <summary>
/// Determines which certificates are trusted for which region. This region's own CAs are trusted for every region; CAs
/// registered with another region are trusted only for that region.
/// </summary>
/// <param name="Own">This node's certificates; null if the node uses plaintext.</param>
/// <param name="AllowsClearText">Whether other regions may still lack a certificate that is trusted here.</param>
public sealed record RegionTrust(NodeCertificates? Own, bool AllowsClearText)
{
    /// <summary>Whether this node requires users to authenticate.</summary>
    public required Func<bool> AsksForCredentials { get; init; }

    internal IEnumerable<ByteString> OwnAuthorities
        => Own?.Current.Authorities.Certificates.Select(static one => ByteString.CopyFrom(one.RawData)) ?? [];

    /// <summary>The TLS settings for a connection to a region; null for plaintext.</summary>
    public ChannelTls? TlsTo(RegionDefinition region) => Own is null ? null : new ChannelTls
    {
        Own = Own,
        Region = region.Name,
        Trusted = () => AuthoritiesOf(region),
        FallsBack = AllowsClearText,
    };

    /// <summary>Whether a calling region is accepted without a trusted certificate.</summary>
    internal bool TakesUncertified(bool isLoopback)
        => AllowsClearText && (isLoopback || Own is { AllowsClearText: true } || !AsksForCredentials());

    /// <param name="region">The region whose CAs are trusted in addition to this region's; null if it is
    /// unknown.</param>
    internal Authorities AuthoritiesOf(RegionDefinition? region) => new(
        (Own?.Current.Authorities.Certificates ?? []).Concat(region?.Authorities.SelectMany(Load) ?? []));

    private static X509Certificate2[] Load(ByteString der)
    {
        try
        {
            return [X509CertificateLoader.LoadCertificate(der.Span)];
        }
        catch (CryptographicException)
        {
            return []; // an unreadable CA certificate validates nothing
        }
    }
}
