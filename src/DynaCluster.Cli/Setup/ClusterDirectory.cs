using System.Net;
using System.Text.RegularExpressions;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cli.Setup.SetupFolder;

namespace DynaCluster.Cli.Setup;

/// <summary>
/// The directory of `dyna cluster init`. Its sources are secrets/ and each node's dynacluster.json. This class derives
/// the other files from them, so it can be repeated after a change or an interruption.
/// </summary>
internal sealed partial class ClusterDirectory(SetupFolder root)
{
    public const string Certificates = "secrets/certs";
    public const string BinaryDefault = "/opt/dynacluster/dynacluster";

    private const string Haproxy = "haproxy/haproxy.cfg";

    /// <summary>The unit makes these read-only.</summary>
    private static readonly string[] s_readOnly = ["/usr/", "/boot/", "/efi/", "/etc/"];

    /// <summary>The unit replaces these with empty directories.</summary>
    private static readonly string[] s_hidden = ["/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/"];

    public IReadOnlyList<string> Changed => root.Changed;

    /// <summary>The hosts that have a directory.</summary>
    public IEnumerable<string> Hosts => NodeFolders.Select(static folder => folder["nodes/".Length..])
        .Select(static name => IPAddress.TryParse(name.Replace('_', ':'), out _) ? name.Replace('_', ':') : name);

    [GeneratedRegex("^binary='([^']+)'$", RegexOptions.Multiline)]
    private static partial Regex BinaryLine { get; }

    [GeneratedRegex(@"^ *bind +(\S.*)$", RegexOptions.Multiline)]
    private static partial Regex BindLine { get; }

    private IEnumerable<string> NodeFolders => Directory.GetDirectories(root["nodes"])
        .Where(static folder => File.Exists(Path.Combine(folder, NodeSettings.FileName)))
        .Select(static folder => "nodes/" + Path.GetFileName(folder)).Order(StringComparer.Ordinal);

    /// <returns>Null if `dyna cluster init` has not written that directory.</returns>
    public static ClusterDirectory? Find(string path)
        => Directory.Exists(Path.Combine(path, Certificates)) && Directory.Exists(Path.Combine(path, "nodes"))
            ? new(new(path))
            : null;

    /// <returns>Null unless that is the certificate directory of a cluster's directory.</returns>
    public static ClusterDirectory? FindAround(string certificates)
    {
        DirectoryInfo folder = new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(certificates)));
        return folder is { Name: "certs", Parent: { Name: "secrets", Parent: { } top } } ? Find(top.FullName) : null;
    }

    /// <summary>Updates every copy of the CA and of the node certificate.</summary>
    public void CopyCertificates()
    {
        void Copy(string folder, string name)
            => root.Write(folder + name, File.ReadAllText(root[$"{Certificates}/{name}"]));
        foreach (string folder in NodeFolders.Select(static node => node + "/certs/"))
        {
            Copy(folder, CertificateFiles.AuthorityName);
            Copy(folder, CertificateFiles.KeyName);
            Copy(folder, CertificateFiles.CertificateName);
        }

        Array.ForEach(["", "haproxy/", "prometheus/"], folder => Copy(folder, CertificateFiles.AuthorityName));
    }

    /// <param name="binary">The server's path on the hosts; null keeps that of each install.sh.</param>
    /// <param name="bind">Where HAProxy listens; null keeps that of haproxy.cfg.</param>
    /// <exception cref="CliException">A node's settings are invalid. Nothing has changed then.</exception>
    public void Update(string? binary, string? bind)
    {
        NodeSettings[] nodes = [.. NodeFolders.Select(folder => NodeSettings.Read(root, folder))];
        if (nodes.FirstOrDefault(static node => node.Folder != "nodes/" + ClusterPlan.FolderOf(node.Host)) is { } odd)
        {
            throw new CliException($"{root[odd.Folder]} has the settings of {odd.Host}. Set advertise in its "
                + $"{NodeSettings.FileName} to the name of the directory, or rename the directory.");
        }

        CopyCertificates();
        foreach (NodeSettings node in nodes)
        {
            WriteScripts(node, binary ?? ValueOf(BinaryLine, node.Folder + "/install.sh") ?? BinaryDefault);
        }

        bind ??= ValueOf(BindLine, Haproxy) ?? ClusterPlan.BindOf(loadBalancer: null);
        root.WriteKeeping(Haproxy, HaproxyConfiguration.Of([.. nodes.Where(static node => node.IsRouter)], bind));
        root.Write("haproxy/dynacluster-haproxy.service", Template("haproxy.service"));
        root.Write("haproxy/install.sh", Template("haproxy-install.sh"));
        string targets =
            string.Join(", ", nodes.Select(static node => $"\"{ClusterPlan.AddressOf(node.Host, node.AdminPort)}\""));
        root.WriteKeeping("prometheus/prometheus.yml", Template("prometheus.yml", ("TARGETS", targets)));
        root.WriteKeeping("prometheus/alerts.yaml", Template("alerts.yaml"));
    }

    private static bool IsBelow(string[] prefixes, string path)
        => Array.Exists(prefixes, prefix => (path + "/").StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Other directories are writable anyway. They get no mount of their own, which would hide a share that is
    /// mounted after the start.</summary>
    private static string? LineToWrite(string directory) => IsBelow(s_hidden, directory) ? $"BindPaths={directory}"
        : IsBelow(s_readOnly, directory) ? $"ReadWritePaths=-{directory}"
        : null;

    private string? ValueOf(Regex line, string file)
        => line.Match(root.Find(file)?.ReplaceLineEndings("\n") ?? "") is { Success: true } found
            ? found.Groups[1].Value
            : null;

    private void WriteScripts(NodeSettings node, string binary)
    {
        string?[] service =
        [
            .. node.Shared.Prepend(node.Data).Append(node.KeyringDirectory).OfType<string>().Select(LineToWrite),
            IsBelow(s_hidden, binary) ? $"BindReadOnlyPaths={binary[..binary.LastIndexOf('/')]}" : null,

            // The node must delete this file, and cannot write to /etc.
            node.MayCreateCluster ? "Environment=DYNA_BOOTSTRAP_FILE=/run/dynacluster/bootstrap" : null,
        ];
        (string, string)[] values =
        [
            ("HOST", node.Host), ("DATA", node.Data), ("BINARY", binary), ("BINARY_DEFAULT", BinaryDefault),
            ("SHARED", string.Join(' ', node.Shared)), ("SERVICE", string.Join('\n', service.OfType<string>())),
        ];
        foreach (string name in (string[])["dynacluster.service", "install.sh", "node.conf"])
        {
            root.Write($"{node.Folder}/{name}", Template(name, values));
        }
    }
}
