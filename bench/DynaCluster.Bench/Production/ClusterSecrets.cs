using System.Security.Cryptography;
using DynaCluster.Cli.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Bench.Production;

/// <summary>The keys and certificates of nodes with signatures, TLS and encryption at rest.</summary>
internal sealed class ClusterSecrets(RunFolder folder)
{
    public AccessCredentials Key { get; } = AccessCredentials.Create();

    public string AuthorityFile => Path.Combine(folder.At("certs"), CertificateFiles.AuthorityName);

    /// <returns>The server's options that use the files.</returns>
    public string[] CreateFiles()
    {
        (string certs, string key, string master) = (folder.At("certs"), folder.At("key"), folder.At("master"));
        new CertificateFolder(certs, TimeProvider.System).Create("us-east-1", ["127.0.0.1"], days: 1);
        File.WriteAllText(key, CredentialsFile.Format(Key, "us-east-1"));
        File.WriteAllText(master, RandomNumberGenerator.GetHexString(64));
        return ["--auth", "on", "--first-key", key, "--certs", certs, "--master-key", $"file:{master}"];
    }
}
