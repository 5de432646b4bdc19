using System.Text;
using DynaCluster.Cli.Security;
using DynaCluster.Client;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Lab;

/// <summary>
/// The certificates and first access key of a lab that requires authentication, stored in one directory per region. All
/// regions share one certificate authority and one key.
/// </summary>
internal static class LabSecrets
{
    public static string FolderOf(string lab) => Path.Combine(lab, "secrets");

    public static string KeyFile(string lab) => Path.Combine(FolderOf(lab), "credentials");

    /// <summary>Makes what is not there yet.</summary>
    /// <param name="first">The folder of the lab's first region, which has got its own before.</param>
    public static void Make(string lab, LabState state, string first, TimeProvider time)
    {
        if (!state.Auth || File.Exists(KeyFile(lab)))
        {
            return;
        }

        IEnumerable<string> hosts = Enumerable.Range(1, LabPorts.NodesMax)
            .SelectMany(number => (state.Stretch ?? [""]).Select(zone => state.NewNode(number, zone).Host))
            .Append("localhost").Distinct();
        new CertificateFolder(FolderOf(lab), time).Create(
            state.Region, hosts, CertificateFolder.DaysDefault, lab == first ? null : new(FolderOf(first), time));
        AccessCredentials key = lab == first ? AccessCredentials.Create() : KeyOf(first);
        DurableFile.ReplaceSecret(KeyFile(lab), Encoding.UTF8.GetBytes(CredentialsFile.Format(key, state.Region)));
    }

    public static ClientSecurity SecurityOf(string lab, LabState state) => state.Auth
        ? new ClientSecurity { Credentials = KeyOf(lab), Region = state.Region, AuthorityFile = AuthorityFile(lab) }
        : new ClientSecurity();

    /// <summary>What the AWS CLI needs in front of it.</summary>
    public static string VariablesOf(string lab, LabState state) => state.Auth
        ? $"AWS_SHARED_CREDENTIALS_FILE={ShellWord.Of(KeyFile(lab))} AWS_CA_BUNDLE={ShellWord.Of(AuthorityFile(lab))}"
        : "AWS_ACCESS_KEY_ID=local AWS_SECRET_ACCESS_KEY=local";

    public static string AuthorityFile(string lab) => Path.Combine(FolderOf(lab), CertificateFiles.AuthorityName);

    private static AccessCredentials KeyOf(string lab) => CredentialsFile.Read(KeyFile(lab)).RequireCredentials();
}
