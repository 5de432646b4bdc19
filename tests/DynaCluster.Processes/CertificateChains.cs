using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Processes;

/// <summary>A root and an intermediate authority, and certificates of nodes as cert-manager writes them.</summary>
public sealed class CertificateChains
{
    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();

    public CertificateChains()
    {
        using ECDsa rootKey = NewKey(), key = NewKey();
        Root = AuthorityRequest("CN=root", rootKey).CreateSelfSigned(_now.AddHours(-1), _now.AddDays(1));
        Intermediate = Sign(AuthorityRequest("CN=intermediate", key), Root).CopyWithPrivateKey(key);
    }

    public X509Certificate2 Root { get; }

    public X509Certificate2 Intermediate { get; }

    /// <summary>The certificate file has the node's certificate and the intermediate; ca.crt has the root.</summary>
    public CertificateFiles Issue(string region, params IPAddress[] hosts)
    {
        using ECDsa key = NewKey();
        CertificateRequest request = new("CN=node", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddUri(new Uri(NodeUri.Of(region)));
        Array.ForEach([IPAddress.Loopback, .. hosts], names.AddIpAddress);
        request.CertificateExtensions.Add(names.Build());
        return new CertificateFiles(
            $"{Sign(request, Intermediate).ExportCertificatePem()}\n{Intermediate.ExportCertificatePem()}",
            key.ExportPkcs8PrivateKeyPem(),
            Root.ExportCertificatePem());
    }

    /// <summary>A certificate whose key is of the type Ed25519.</summary>
    public string IssueEd25519()
    {
        PublicKey key = new(new Oid("1.3.101.112"), parameters: null, new AsnEncodedData(new byte[32]));
        using ECDsa signing = Root.GetECDsaPrivateKey()!;
        return new CertificateRequest(new X500DistinguishedName("CN=node"), key, HashAlgorithmName.SHA256)
            .Create(Root.SubjectName, X509SignatureGenerator.CreateForECDsa(signing), _now, Root.NotAfter, [1])
            .ExportCertificatePem();
    }

    private static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private static CertificateRequest AuthorityRequest(string name, ECDsa key)
        => new(name, key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions = { X509BasicConstraintsExtension.CreateForCertificateAuthority() },
        };

    private static X509Certificate2 Sign(CertificateRequest request, X509Certificate2 issuer)
        => request.Create(issuer, issuer.NotBefore, issuer.NotAfter, RandomNumberGenerator.GetBytes(8));
}
