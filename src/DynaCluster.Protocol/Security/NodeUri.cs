using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace DynaCluster.Protocol.Security;

/// <summary>
/// The URI dynacluster://REGION/node, a subject alternative name that marks a node certificate. Nodes check it instead
/// of a host name, because addresses can change and all nodes have the same permissions.
/// </summary>
public static class NodeUri
{
    /// <summary>A client that sends this name in its handshake gets the node certificate, never a public one.</summary>
    public const string ServerName = "node.dynacluster.invalid";

    private const string AlternativeNames = "2.5.29.17";

    private static readonly Asn1Tag s_uri = new(TagClass.ContextSpecific, 6); // RFC 5280, 4.2.1.6

    public static string Of(string region) => $"dynacluster://{region}/node";

    /// <summary>The region that the certificate claims, whatever its issuer; null if it is not a node's.</summary>
    public static string? RegionOf(X509Certificate2 certificate)
    {
        if (certificate.Extensions[AlternativeNames] is not { } extension)
        {
            return null;
        }

        try
        {
            AsnReader names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (names.HasData)
            {
                if (names.PeekTag() != s_uri)
                {
                    names.ReadEncodedValue();
                }
                else if (names.ReadCharacterString(UniversalTagNumber.IA5String, s_uri).Split('/')
                    is ["dynacluster:", "", var region, "node"])
                {
                    return region;
                }
            }
        }
        catch (AsnContentException)
        {
            // An untrusted peer can present a malformed certificate.
        }

        return null;
    }
}
