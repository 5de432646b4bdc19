using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using DynaCluster.Cli.Security;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Processes;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Server.Security;

/// <summary>Certificates and first key of one region, in a folder that goes with it.</summary>
internal sealed class SecureSite : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public SecureSite(string region = "us-east-1", SecureSite? authority = null)
    {
        Region = region;
        Folder = new CertificateFolder(At("certs"), TimeProvider.System);
        Folder.Create(region, ["localhost", "127.0.0.1"], days: 30, authority?.Folder);
        File.WriteAllText(At("key"), CredentialsFile.Format(Key, region));
        Node = new NodeCertificates(region, ReadPair());
    }

    public string Region { get; }

    public CertificateFolder Folder { get; }

    public AccessCredentials Key { get; } = AccessCredentials.Create();

    public NodeCertificates Node { get; }

    public ChannelTls AsNode => ChannelTls.BetweenNodes(Node)!;

    public string[] Options => ["--region", Region, "--certs", At("certs"), "--first-key", At("key")];

    public ClientSecurity Security
        => new() { Credentials = Key, Region = Region, AuthorityFile = Folder.AuthorityFile };

    /// <summary>Of a client that checks names, and believes ca.crt as it is at each connection.</summary>
    public SslClientAuthenticationOptions Ssl => new()
    {
        RemoteCertificateValidationCallback = (_, shown, _, errors)
            => errors == SslPolicyErrors.RemoteCertificateChainErrors
                && new Authorities(Folder.Trusted).Issued((X509Certificate2)shown!, TimeProvider.System.GetUtcNow()),
    };

    public string At(string name) => Path.Combine(_folder.Path, name);

    public CertificatePair ReadPair()
        => CertificateFiles.Read(At("certs")).Check(Region, TimeProvider.System.GetUtcNow());

    /// <summary>A server alone, on the same folder each time.</summary>
    public Task<ServerProcess> StartAsync(params string[] more)
        => ServerProcess.StartAsync(At("data"), [.. Options, "--auth", "on", "--disk-reserve", "0", .. more]);

    public AdminClient Operate(ServerProcess server) => new(new Uri(server.Grpc).Authority, Security);

    public void Dispose()
    {
        Node.Dispose();
        _folder.Dispose();
    }
}
