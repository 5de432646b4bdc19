using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using static DynaCluster.Doctor.ClusterFacts;

namespace DynaCluster.Doctor;

/// <summary>The checks that compare nodes, or examine the cluster and its tables. A check that passes is null.
/// </summary>
internal sealed class ClusterChecks(ClusterFacts facts, TimeProvider time)
{
    /// <summary>A fifth of the default of --clock-offset-max.</summary>
    private const long ClockOffsetMaxMicroseconds = 100_000;

    /// <summary>The options that depend on the machine or on the creation of the cluster, or that another check
    /// covers.</summary>
    private static readonly string[] s_ownOptions =
    [
        "admin-bind", "admin-port", "advertise", "archive", "bind", "bootstrap", "bootstrap-file", "cache", "certs",
        "data", "dax-advertise", "dax-port", "disk-reserve", "first-key", "groups", "grpc-port", "hold-level", "join",
        "keyring", "master-key", "memory", "metrics-token", "node-port", "port", "protect-new-tables", "public-certs",
        "incremental-backups", "proxy-protocol-port", "seed", "seed-parameters", "site", "throughput", "zone",
    ];

    /// <summary>A stretch cluster serves no applications, and its regions protect the tables.</summary>
    private bool IsStretch => facts.StorageNodes.Any(static node => node.StretchZones.Count > 0);

    public IEnumerable<Finding?> All() =>
    [
        .. Unreachable(), Replicas(), .. IsStretch ? [] : Backups(), Zones(), UnevenZones(), Spare(), Versions(),
        .. Options(), .. SharedHardware(), Clocks(), Encryption(), .. OpenRoles(), .. IsStretch ? [] : Data(),
    ];

    private static Finding? When(bool isSo, string check, string problem, string remedy)
        => isSo ? new Finding(check, problem, remedy) : null;

    /// <summary>Lists each value with the nodes that have it; null if all have the same.</summary>
    private static string? Differences(IEnumerable<(ulong Node, string Value)> nodes)
        => nodes.ToLookup(static one => one.Value, static one => one.Node) is { Count: > 1 } values
            ? string.Join("; ", values.Select(static same => $"{same.Key} on node {string.Join(", ", same)}"))
            : null;

    private IEnumerable<Finding> Unreachable() =>
        from node in facts.Inspection.Nodes
        where node.Silence.Length > 0
        select new Finding(
            "unchecked-node", $"The node was not checked: {node.Silence.TrimEnd('.')}.",
            (node.Silence.Contains("certificate", StringComparison.Ordinal)
                ? "Give it the cluster's current certificates; see \"Replace the CA\" in docs/how-to/security.md."
                : "Start it with the version of the other nodes, or remove it with `dyna node remove`.")
            + " Then run `dyna doctor` again.")
        {
            Nodes = [node.Node],
        };

    private IEnumerable<Finding> OpenRoles() => facts.Inspection.OpenRoles.Select(static role => new Finding(
        "open-trust", $"Any customer of a shared issuer, such as gitlab.com, can assume the role {role}.",
        $"Name your tenant in its trust policy, with `dyna roles update {role} --trust FILE`. See "
        + "docs/how-to/web-identity.md."));

    private Finding? Replicas() => DataSafety.Of(facts.Status) is { IsComplete: true, IsWritable: true } ? null : new(
        "replicas", DataSafety.Of(facts.Status).Tell(time), "Run `dyna status`, which shows the groups and the cause.");

    private Finding? Zones() => When(
        ZoneRule.Capacity(facts.StorageNodes, ZoneRule.Three) < ZoneRule.Three, "zones",
        "The storage nodes are in fewer than three zones, so no group can have three replicas.",
        "Add storage nodes until there are three zones. `dyna node add` prints the command.");

    /// <summary>Each of three zones has all the data and takes a third of the writes.</summary>
    private Finding? UnevenZones()
    {
        IGrouping<string, NodeDefinition>[] zones =
            [.. facts.StorageNodes.GroupBy(static node => node.Zone).OrderBy(static zone => zone.Count())];
        if (zones is not [var smallest, _, var largest] || largest.Count() - smallest.Count() < 2
            || Unreachable().Any()) // no replica should move while a node is down
        {
            return null;
        }

        return new Finding(
            "uneven-zones",
            $"Zone {largest.Key} has {largest.Count()} storage nodes, but zone {smallest.Key} has {smallest.Count()}, "
            + "which limits the cluster.",
            $"Add a node in zone {smallest.Key}, and then drain and remove one of these.")
        {
            Nodes = [.. largest.Select(static node => node.Id)],
            IsAdvice = true,
        };
    }

    private Finding? Spare()
    {
        int replicas = ZoneRule.TargetOf(facts.Status.Replicas);
        ulong[] irreplaceable =
        [
            .. from node in facts.StorageNodes
               where ZoneRule.Capacity(facts.StorageNodes.Where(other => other.Id != node.Id), replicas) < replicas
               select node.Id,
        ];
        return irreplaceable.Length == 0 || Zones() is not null || IsStretch ? null : new Finding(
            "spare-node", "No other node could take over the replicas after a failure.",
            "Replace a failed machine quickly, or run two nodes per zone or a fourth zone.")
        {
            Nodes = irreplaceable,
            IsAdvice = true,
        };
    }

    private Finding? Versions() => Differences(
        from node in facts.Status.Nodes
        where node.Alive
        select (node.Definition.Id, node.Version)) is { } versions
        ? new("versions", $"The nodes run different versions: {versions}.", "Finish the upgrade, one node at a time.")
        : null;

    /// <summary>Other roles and versions have other options, so only nodes that agree in both are compared.</summary>
    private IEnumerable<Finding> Options() =>
        from alike in facts.Nodes.GroupBy(static node => (SettingOf(node, "roles"), node.Version))
        from option in alike.SelectMany(static node => node.Settings.Keys).Except(s_ownOptions).Order()
        let values = Differences(alike.Select(node
            => (node.Node, option == "log-level" ? node.LogLevel : node.Settings.GetValueOrDefault(option, "unset"))))
        where values is not null
        select new Finding(
            "options", $"--{option} differs: {values}.",
            option == "log-level"
                ? "Set one level with `dyna debug log-level LEVEL`, and in the nodes' settings."
                : "Give the nodes the same value, and restart them one at a time.")
        {
            Nodes = [.. alike.Select(static node => node.Node)],
        };

    /// <summary>Nodes of one zone may share anything, because they never have replicas of the same group.</summary>
    private IEnumerable<Finding> SharedHardware()
    {
        IEnumerable<ulong[]> AcrossZones(Func<NodeInspection, string> partOf) =>
            from node in facts.Nodes
            where facts.IsStorage(node) && node.Machine.Length > 0
            group node by (node.Machine, partOf(node)) into same
            where same.DistinctBy(static node => SettingOf(node, "zone")).Count() > 1
            select same.Select(static node => node.Node).ToArray();
        const string Remedy = "Move the nodes to machines that fail independently, with `dyna node replace`.";
        Finding machine = new("shared-machine", "Nodes of different zones run on one machine.", Remedy);
        Finding disk = new("shared-disk", "Nodes of different zones keep their data on one disk.", Remedy);
        return
        [
            .. AcrossZones(static _ => "").Select(nodes => machine with { Nodes = nodes }),
            .. AcrossZones(static node => node.DataDisk?.Device ?? $"{node.Node}")
                .Select(nodes => disk with { Nodes = nodes }),
        ];
    }

    private Finding? Clocks()
    {
        NodeReport[] off =
            [.. facts.Status.Nodes.Where(static one => one.ClockOff
                || Math.Abs(one.ClockAheadUs) > ClockOffsetMaxMicroseconds)];
        return off.Length == 0 ? null : new Finding(
            "clock", $"The clock is off by {off.Max(static node => Math.Abs(node.ClockAheadUs)) / 1e6:F3} s or more.",
            "Synchronize the clocks of all machines, for example with chrony.")
        {
            Nodes = [.. off.Select(static node => node.Definition.Id)],
        };
    }

    private Finding? Encryption() => When(
        !facts.Inspection.IsEncrypted, "encryption",
        "The disks or the archive have plaintext, and a plain archive cannot restore users and access keys.",
        "Start all nodes with --master-key from `dyna encryption keygen`, and see `dyna encryption status`.");

    private IEnumerable<Finding> Backups() => facts.BackupProblems.Select(static problem
        => new Finding("backups", problem, "Run `dyna backup status`, which shows the details."));

    private IEnumerable<Finding?> Data() =>
    [
        When(
            !facts.Inspection.ProtectsNewTables, "default-protection",
            "New tables get neither point-in-time recovery nor backups.", "Run `dyna backup defaults --on`."),
        OfTables(
            static table => !table.HasRecovery,
            new("unprotected-table", "Point-in-time recovery is off.", "Run `dyna backup protect TABLE`.")),
        OfTables(
            static table => table.HasTestTag,
            new(
                "test-tag", "The tag dynacluster:refuse-every makes requests fail on purpose.",
                "Remove it with UntagResource.")),
        OfTables(
            static table => !table.HasDeletionProtection,
            new(
                "deletion-protection", "Deletion protection is off.",
                "For each important table, run `aws dynamodb update-table --table-name TABLE "
                + "--deletion-protection-enabled`.") { IsAdvice = true }),
        facts.Inspection is { HasApplicationIdentity: false, Tables.Count: > 0 }
            && facts.Nodes.Any(static node => node.RequiresCredentials)
            ? new Finding(
                "application-users", "There are tables, but all users are administrators.",
                "Give each application its own user with `dyna keys create --user NAME`, and a policy for its tables.")
            {
                IsAdvice = true,
            }
            : null,
    ];

    private Finding? OfTables(Func<TableInspection, bool> isAffected, Finding finding)
        => facts.Inspection.Tables.Where(isAffected).Select(static table => table.Name).ToArray() is [_, ..] tables
            ? finding with { Tables = tables }
            : null;
}
