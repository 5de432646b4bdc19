using System.Net;
using DynaCluster.Protocol;
using static DynaCluster.Doctor.ClusterFacts;

namespace DynaCluster.Doctor;

/// <summary>The checks that examine each node by itself. Nodes with the same problem share a finding.</summary>
internal sealed class NodeChecks(ClusterFacts facts)
{
    private const int OpenFilesMin = 65_536;
    private const long MemoryBytesMin = 1024L * 1024 * 1024;
    private const double FreeShareMin = 0.1;
    private const int CertificateDaysMin = 30;
    private const int ScrapeSecondsMax = 300;

    /// <summary>They keep nothing, or are not local disks.</summary>
    private static readonly string[] s_unfitFileSystems =
        ["tmpfs", "ramfs", "overlay", "nfs", "nfs4", "cifs", "smb3", "9p", "virtiofs", "ceph", "fuse"];

    public IEnumerable<Finding> All() => [.. Machine(), .. Disks(), .. Security(), .. Operation()];

    private static string? When(bool isSo, string problem) => isSo ? problem : null;

    private static bool IsOn(NodeInspection node, string option) => SettingOf(node, option) == "true";

    private IEnumerable<Finding> Machine() =>
    [
        .. Check(
            "open-files",
            static node => When(node.OpenFileLimit < OpenFilesMin, $"The limit of open files is {node.OpenFileLimit}."),
            $"Raise the hard limit to {OpenFilesMin}, with LimitNOFILE in a systemd unit, and restart the node."),
        .. Check(
            "memory",
            static node => When(
                node.MemoryBytes < MemoryBytesMin, $"The process may use only {node.MemoryBytes / 1_000_000} MB."),
            "Give the node at least 1 GiB of memory, and raise --memory if it is set."),
        .. Check(
            "supervisor",
            static node => When(!node.HasSupervisor, "The process is not under systemd, supervisord or a container."),
            "Run it under a supervisor that restarts it and gives it at least 15 s to stop.")
            .Select(static finding => finding with { IsAdvice = true }),
    ];

    private IEnumerable<Finding> Disks() =>
    [
        .. Check(
            "files",
            static node => When(node.FileProblem.Length > 0, $"The files could not be examined: {node.FileProblem}."),
            "Check the data disk and the archive's share, and run `dyna doctor` again."),
        .. Check(
            "file-system",
            node => When(
                facts.IsStorage(node) && s_unfitFileSystems.Contains(node.DataDisk?.FileSystem.Split('.')[0]),
                $"The data directory is on {node.DataDisk?.FileSystem}."),
            "Put --data on a local disk that honours sync requests, and let the node rejoin."),
        .. Check(
            "disk-space",
            node => When(
                node.DataDisk?.AvailableBytes < FreeShareMin * node.DataDisk?.TotalBytes
                    || facts.Status.Nodes.Any(one => one.Definition.Id == node.Node && one.DiskNearlyFull),
                "The data disk has less than 10 % or less than --disk-reserve free."),
            "Free some space, enlarge the disk, or add nodes."),
        .. Check(
            "archive-disk",
            node => When(
                facts.IsStorage(node) && (SettingOf(node, "archive").Length == 0
                    || (node.ArchiveDisk is { } archive && archive.Device == node.DataDisk?.Device)),
                "The archive is on the data disk, so a failure of that disk also destroys the backups."),
            "Move the archive to a share or a bucket on other hardware, and give it to all nodes as --archive."),
    ];

    private IEnumerable<Finding> Security() =>
    [
        .. Check(
            "tls",
            static node => When(
                IsOn(node, "insecure") || IsOn(node, "clear-node-port")
                    || (SettingOf(node, "certs") + SettingOf(node, "proxies")).Length == 0,
                "The node accepts connections without TLS."),
            "Start it with --certs from `dyna certs create`, and without --insecure and --clear-node-port."),
        .. Check(
            "authentication",
            static node => When(!node.RequiresCredentials, "The node serves requests without a valid signature."),
            "Give the applications keys with `dyna keys create`, then run `dyna auth require`."),
        .. Check(
            "audit-log",
            static node => When(SettingOf(node, "audit") == "off", "The audit log is off."),
            "Restart the node without --audit off."),
        .. Check(
            "metrics-token",
            static node => When(
                !IPAddress.IsLoopback(IPAddress.Parse(SettingOf(node, "admin-bind")))
                    && SettingOf(node, "metrics-token").Length == 0,
                "Other machines can read the metrics without a token."),
            "Start the node with --metrics-token FILE, and give Prometheus the same token."),
        .. Check(
            "ca-key",
            static node => When(node.HasAuthorityKey, "The certificate directory contains ca.key."),
            "Move that file to a safe place outside the cluster. Nodes do not need it."),
        .. Check(
            "certificate-expiry",
            static node => When(
                node.HasCertificateSeconds && node.CertificateSeconds < CertificateDaysMin * 86_400,
                $"A certificate expires in less than {CertificateDaysMin} days."),
            "Run `dyna certs renew DIR` where you keep ca.key, and copy tls.crt and tls.key to the nodes."),
        .. Check(
            "permissions",
            static node => When(
                node.ExposedPaths.Count > 0,
                $"All users of the machine have access to {string.Join(", ", node.ExposedPaths)}."),
            "Run `chmod o= PATH` for each of these."),
        .. Check(
            "master-key-location",
            static node => When(node.HasMasterKeyWithData, "The master key is in the data directory or the archive."),
            "Move the key's file to another disk, and change --master-key."),
    ];

    private IEnumerable<Finding> Operation() =>
    [
        .. Check(
            "next-start",
            static node => When(node.StartProblem.Length > 0, $"The next start would fail. {node.StartProblem}"),
            "Do not restart the node. Correct that setting or file, and run `dyna doctor` again."),
        .. Check(
            "join",
            node => When(
                node.MayCreateCluster && facts.StorageNodes.Count() > 1,
                "After the loss of its disk, the node could create a new, empty cluster."),
            "Delete the file of its --bootstrap-file. If it has no --join, restart it with that option."),
        .. Check(
            "hold-level",
            static node => When(IsOn(node, "hold-level"), "--hold-level keeps newer features off."),
            "When you no longer need to roll back, restart the nodes one at a time without that option."),
        .. Check(
            "monitoring",
            static node => When(
                !node.ExportsMetrics && (!node.HasScrapedSecondsAgo || node.ScrapedSecondsAgo > ScrapeSecondsMax),
                "Nothing has collected the metrics in the last five minutes, or since the node started."),
            "Let Prometheus scrape /metrics on the admin port of every node, and load the alert rules."),
    ];

    /// <param name="problemOf">Returns null for a node that passes.</param>
    private IEnumerable<Finding> Check(string name, Func<NodeInspection, string?> problemOf, string remedy)
        => from node in facts.Nodes
           group node.Node by problemOf(node) into same
           where same.Key is not null
           select new Finding(name, same.Key, remedy) { Nodes = [.. same] };
}
