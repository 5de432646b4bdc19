using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DynaCluster.Cli.Security;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cli.Setup;

/// <summary>Writes the secrets, settings and configurations of a new cluster into an empty directory.</summary>
internal sealed partial class ClusterFiles(ClusterPlan plan, TimeProvider time)
{
    public const string MasterKey = "master.key";
    public const string AdminKey = "admin.credentials";

    private const string MetricsToken = "metrics.token";
    private const string Bootstrap = "bootstrap";

    /// <summary>The files are written here first, so that an interrupted run leaves nothing that looks usable.
    /// </summary>
    private const string Staging = ".incomplete";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly JsonSerializerOptions s_json = new() { WriteIndented = true };

    private readonly string _masterKey = Convert.ToHexStringLower(GcmCipher.NewKey()) + "\n";
    private readonly string _adminKey = CredentialsFile.Format(AccessCredentials.Create(), plan.Region);
    private readonly string _token = RandomNumberGenerator.GetHexString(64, lowercase: true) + "\n";
    private string _root = "";

    [GeneratedRegex("@([A-Z_]+)@")]
    private static partial Regex Variable { get; }

    /// <exception cref="CliException">The directory is not empty.</exception>
    public void WriteTo(string directory)
    {
        if (File.Exists(directory) || (Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory)
            .Any()))
        {
            throw new CliException(Directory.Exists(Path.Combine(directory, Staging))
                ? $"{directory} has the files of a run that is not complete. Delete the directory, and retry."
                : $"{directory} is not empty and was not changed. It may have a cluster's only keys, so choose a new "
                    + "directory.");
        }

        _root = Path.Combine(directory, Staging);
        CreateFolder(directory);
        CreateFolder(_root);
        CreateFolder(Path.Combine(_root, "secrets", "certs"));
        string[] names = [.. plan.Hosts.Append(plan.LoadBalancer).OfType<string>().Union(["localhost", "127.0.0.1"])];
        new CertificateFolder(Path.Combine(_root, "secrets", "certs"), time)
            .Create(plan.Region, names, CertificateFolder.DaysDefault);
        Write($"secrets/{MasterKey}", _masterKey);
        Write($"secrets/{AdminKey}", _adminKey);
        CopyCertificates("", CertificateFiles.AuthorityName);
        foreach ((int at, string host) in plan.Hosts.Index())
        {
            WriteNode(host, plan.Zones[at % plan.Zones.Count], isFirst: at == 0);
        }

        WriteLoadBalancer();
        WritePrometheus();
        foreach (string entry in Directory.GetFileSystemEntries(_root))
        {
            Directory.Move(entry, Path.Combine(directory, Path.GetFileName(entry))); // it also moves files
        }

        Directory.Delete(_root);
        DurableFile.SyncFolder(directory);
    }

    private static void CreateFolder(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        string parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))!; // not a root
        CreateFolder(parent);
        _ = OperatingSystem.IsWindows() ? Directory.CreateDirectory(path) : Directory.CreateDirectory(path, OwnerOnly);
        DurableFile.SyncFolder(parent);
    }

    private static string Template(string name, params (string Name, string Value)[] values)
    {
        using StreamReader text = new(typeof(ClusterFiles).Assembly.GetManifestResourceStream(name)!); // embedded
        return Variable.Replace(
            text.ReadToEnd().ReplaceLineEndings("\n"),
            match => values.First(value => value.Name == match.Groups[1].Value).Value);
    }

    /// <summary>Only the first node can create the cluster, and only until it has deleted its bootstrap file.</summary>
    private void WriteNode(string host, string zone, bool isFirst)
    {
        string folder = $"nodes/{ClusterPlan.FolderOf(host)}/";
        (string, string)[] values =
        [
            ("HOST", host), ("DATA", plan.DataDirectory), ("BINARY", plan.Binary),
            ("ARCHIVE_DIRECTORY", plan.IsArchiveInS3 ? "" : plan.Archive),
        ];
        Write(folder + "dynacluster.json", SettingsOf(host, zone, isFirst).ToJsonString(s_json) + "\n");
        Write(folder + "dynacluster.service", Template("dynacluster.service", values));
        Write(folder + "install.sh", Template("install.sh", values));
        Write(folder + MasterKey, _masterKey);
        Write(folder + MetricsToken, _token);
        CopyCertificates(
            folder + "certs/", CertificateFiles.AuthorityName, CertificateFiles.CertificateName,
            CertificateFiles.KeyName);
        if (plan.IsArchiveInS3)
        {
            Write(folder + "environment", Template("environment"));
        }

        if (isFirst)
        {
            Write(folder + AdminKey, _adminKey);
            Write(folder + Bootstrap, "While this file exists, the node may create a new cluster. It deletes it.\n");
        }
    }

    private JsonObject SettingsOf(string host, string zone, bool isFirst)
    {
        (string Name, JsonNode? Value)[] settings =
        [
            ("data", plan.DataDirectory), ("region", plan.Region), ("account", plan.Account), ("zone", zone),
            ("advertise", host), ("bind", plan.Bind), ("admin-bind", plan.Bind), ("port", ClusterPlan.HttpPort),
            ("grpc-port", ClusterPlan.GrpcPort), ("node-port", ClusterPlan.NodePort),
            ("admin-port", ClusterPlan.AdminPort),
            ("join", string.Join(',', plan.Hosts.Where(other => other != host)
                .Select(static other => ClusterPlan.AddressOf(other, ClusterPlan.NodePort)))),
            ("bootstrap-file", isFirst ? Bootstrap : null), ("first-key", isFirst ? AdminKey : null),
            ("protect-new-tables", isFirst ? true : null), ("incremental-backups", isFirst ? true : null),
            ("auth", "on"), ("certs", "certs"),
            ("metrics-token", MetricsToken), ("master-key", $"file:{MasterKey}"), ("archive", plan.Archive),
            ("s3-endpoint", plan.S3Endpoint), ("stop-delay", "5s"),
        ];
        return new JsonObject(settings.Where(static one => one.Value is not null)
            .Select(static one => KeyValuePair.Create(one.Name, one.Value)));
    }

    private void WriteLoadBalancer()
    {
        string bind = plan.LoadBalancer is null ? $"127.0.0.1:{ClusterPlan.HttpPort}"
            : ClusterPlan.IsIPv6(plan.LoadBalancer) ? $":::{ClusterPlan.HttpPort} v4v6"
            : $":{ClusterPlan.HttpPort}";
        IEnumerable<string> servers = plan.Hosts.Select(static host
            => $"    server {ClusterPlan.FolderOf(host)} {ClusterPlan.AddressOf(host, ClusterPlan.HttpPort)}");
        Write("haproxy/haproxy.cfg", Template("haproxy.cfg", ("BIND", bind), ("SERVERS", string.Join('\n', servers))));
        CopyCertificates("haproxy/", CertificateFiles.AuthorityName);
    }

    private void WritePrometheus()
    {
        IEnumerable<string> targets =
            plan.Hosts.Select(static host => $"\"{ClusterPlan.AddressOf(host, ClusterPlan.AdminPort)}\"");
        Write("prometheus/prometheus.yml", Template("prometheus.yml", ("TARGETS", string.Join(", ", targets))));
        Write("prometheus/alerts.yaml", Template("alerts.yaml"));
        Write($"prometheus/{MetricsToken}", _token);
        CopyCertificates("prometheus/", CertificateFiles.AuthorityName);
    }

    private void CopyCertificates(string folder, params string[] names)
    {
        foreach (string name in names)
        {
            Write(folder + name, File.ReadAllText(Path.Combine(_root, "secrets", "certs", name)));
        }
    }

    private void Write(string name, string text)
    {
        string path = Path.Combine(_root, name);
        CreateFolder(Path.GetDirectoryName(path)!); // below the root
        if (Path.GetExtension(name) is ".key" or ".credentials" or ".token" or "")
        {
            DurableFile.ReplaceSecret(path, Encoding.UTF8.GetBytes(text));
        }
        else
        {
            DurableFile.Replace(path, Encoding.UTF8.GetBytes(text));
        }
    }
}
