using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace DynaCluster.Protocol.Security;

/// <summary>The intermediate certificates that a TLS client sent with its own. Only the handshake sees them, but a
/// region's CAs are known only when its request is read. They are not trusted; they only complete a chain.</summary>
public static class PresentedChains
{
    private const int IntermediatesMax = 8;

    private static readonly ConditionalWeakTable<X509Certificate, X509Certificate2[]> s_intermediates = [];

    /// <summary>Keeps copies for as long as the connection keeps the certificate.</summary>
    public static void Remember(X509Certificate? certificate, X509Chain? chain)
    {
        if (certificate is not null && chain is not null)
        {
            s_intermediates.AddOrUpdate(certificate, [.. chain.ChainPolicy.ExtraStore.Take(IntermediatesMax)
                .Select(static one => X509CertificateLoader.LoadCertificate(one.RawDataMemory.Span))]);
        }
    }

    public static X509Certificate2[] Of(X509Certificate certificate)
        => s_intermediates.TryGetValue(certificate, out X509Certificate2[]? intermediates) ? intermediates : [];
}
