using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DynaCluster.Protocol.Security;

/// <summary>
/// The unvalidated contents of a certificate directory. The file names match those of Kubernetes TLS secrets.
/// </summary>
/// <param name="AuthorityPem">The CA certificates; null if the issuer is a public CA that clients already
/// trust.</param>
public sealed record CertificateFiles(string CertificatePem, string KeyPem, string? AuthorityPem)
{
    public const string CertificateName = "tls.crt";
    public const string KeyName = "tls.key";
    public const string AuthorityName = "ca.crt";
    public const string AuthorityKeyName = "ca.key";

    /// <summary>Extended key usages (RFC 5280, 4.2.1.12). A node certificate needs both.</summary>
    public const string ServerUsage = "1.3.6.1.5.5.7.3.1", ClientUsage = "1.3.6.1.5.5.7.3.2";

    private const string RsaKey = "1.2.840.113549.1.1.1", EllipticCurveKey = "1.2.840.10045.2.1";

    /// <exception cref="IOException">A file cannot be read.</exception>
    public static CertificateFiles Read(string folder, bool hasAuthority = true) => new(
        File.ReadAllText(Path.Combine(folder, CertificateName)),
        File.ReadAllText(Path.Combine(folder, KeyName)),
        hasAuthority ? File.ReadAllText(Path.Combine(folder, AuthorityName)) : null);

    /// <summary>Validates the key, validity period, chain and region, and returns the pair.</summary>
    /// <exception cref="CryptographicException">Validation failed; the message says why.</exception>
    public CertificatePair Check(string region, DateTimeOffset now)
    {
        IReadOnlyList<X509Certificate2> chain = Authorities.FromPem(CertificatePem, CertificateName).Certificates;
        X509Certificate2[] intermediates = [.. chain.Skip(1)];
        if (chain[0].GetKeyAlgorithm() is not (RsaKey or EllipticCurveKey))
        {
            throw new CryptographicException(
                $"{CertificateName} has a key of an unsupported type. Issue it with an RSA or ECDSA key");
        }

        X509Certificate2 own = WithKey();
        Authorities authorities = AuthorityPem is null ? new([]) : Authorities.FromPem(AuthorityPem, AuthorityName);
        string? fault = now > own.NotAfter ? $"expired at {own.NotAfter.ToUniversalTime():u}"
            : now < own.NotBefore ? $"is not valid before {own.NotBefore.ToUniversalTime():u}"
            : !IsFor(own, ServerUsage) ? "lacks the extended key usage serverAuth"
            : AuthorityPem is null ? null
            : !IsFor(own, ClientUsage) ? "lacks the extended key usage clientAuth"
            : !authorities.Issued(own, now, intermediates) ? ExplainChain(own, intermediates, authorities)
            : NodeUri.RegionOf(own) != region
                ? $"is not a node certificate for region {region}: it lacks the URI {NodeUri.Of(region)}"
            : null;
        return fault is null
            ? new(SslStreamCertificateContext.Create(own, [.. intermediates], offline: true), authorities)
            : throw new CryptographicException($"{CertificateName} {fault}");
    }

    /// <summary>Omits the private key, so that it cannot be logged.</summary>
    public override string ToString() => CertificatePem;

    private static string ExplainChain(X509Certificate2 own, X509Certificate2[] intermediates, Authorities authorities)
        => authorities.LacksRootOf(own, intermediates)
            ? $"has a chain that ends at an intermediate CA. Add the self-signed root to {AuthorityName}"
            : $"is not issued by a valid CA in {AuthorityName}";

    private static bool IsFor(X509Certificate2 certificate, string usage)
        => certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(usages => usages.EnhancedKeyUsages[usage] is not null);

    private X509Certificate2 WithKey()
    {
        try
        {
            X509Certificate2 own = X509Certificate2.CreateFromPem(CertificatePem, KeyPem);
            return OperatingSystem.IsWindows() // TLS on Windows does not accept an in-memory key
                ? X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), password: null)
                : own;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new CryptographicException($"{KeyName} is not the unencrypted key of {CertificateName}", e);
        }
    }
}

/// <summary>A validated certificate with its private key, and the CAs that its holder trusts.</summary>
/// <param name="Context">Created once, so that TLS sessions can be resumed.</param>
public sealed record CertificatePair(SslStreamCertificateContext Context, Authorities Authorities)
{
    public DateTimeOffset Expires => Context.TargetCertificate.NotAfter;
}
