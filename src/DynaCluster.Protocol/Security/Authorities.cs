using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DynaCluster.Protocol.Security;

/// <summary>
/// The complete set of trusted certificate authorities (CAs). Validation never downloads anything from URLs in a
/// certificate.
/// </summary>
public sealed class Authorities(IEnumerable<X509Certificate2> certificates)
{
    public IReadOnlyList<X509Certificate2> Certificates { get; } = [.. certificates];

    /// <param name="source">The name of the PEM text in error messages.</param>
    /// <exception cref="CryptographicException">The text contains no certificate.</exception>
    public static Authorities FromPem(string pem, string source)
    {
        X509Certificate2Collection all = [];
        all.ImportFromPem(pem);
        return all.Count > 0
            ? new Authorities(all)
            : throw new CryptographicException($"{source} contains no certificate in PEM format");
    }

    /// <inheritdoc cref="FromPem" path="/exception"/>
    public static Authorities Read(string path) => FromPem(File.ReadAllText(path), path);

    public bool Has(ReadOnlyMemory<byte> der)
        => Certificates.Any(one => one.RawDataMemory.Span.SequenceEqual(der.Span));

    public X509ChainPolicy CreatePolicy()
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(Certificates.ToArray());
        return policy;
    }

    /// <summary>Whether one of these CAs issued the certificate, and its whole chain is valid at that time.</summary>
    public bool Issued(X509Certificate2 certificate, DateTimeOffset now, params X509Certificate2[] intermediates)
    {
        using X509Chain chain = new() { ChainPolicy = CreatePolicy() };
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        return chain.Build(certificate);
    }

    /// <summary>Whether the chain reaches one of these CAs, but no self-signed root.</summary>
    public bool LacksRootOf(X509Certificate2 certificate, X509Certificate2[] intermediates)
    {
        using X509Chain chain = new() { ChainPolicy = CreatePolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        return !chain.Build(certificate)
            && chain.ChainStatus.Any(static status => status.Status.HasFlag(X509ChainStatusFlags.PartialChain))
            && chain.ChainElements.Any(element => Has(element.Certificate.RawDataMemory));
    }
}
