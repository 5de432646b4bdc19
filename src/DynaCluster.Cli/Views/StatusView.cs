using System.Globalization;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace DynaCluster.Cli.Views;

/// <summary>Formats a cluster's status for the terminal.</summary>
internal static class StatusView
{
    /// <param name="time">Says how late it is here.</param>
    public static IRenderable Of(StatusReport report, TimeProvider time)
    {
        NodeHosts hosts = NodeHosts.Of(report);
        Text Warning(string note) => new(hosts.AddTo(note), new Style(Color.Yellow));
        Markup Note(string markup) => new(hosts.AddTo(markup));
        List<IRenderable> rows =
        [
            Note($"[{(report.Safety is { IsComplete: true, ToleratesNodeFailure: true } ? "green" : "yellow")}]"
                + $"{report.Safety.Summary.EscapeMarkup()}[/]"),
            new Markup($"Cluster [bold]{report.Cluster.Id.EscapeMarkup()}[/]"),
            Note($"Region {report.Cluster.Region.EscapeMarkup()}, reported by node {report.Cluster.AnsweredBy}"),
            .. Versions(report).Select(line => new Text(hosts.AddTo(line))),
            Nodes(report, hosts, time),
            .. report.Nodes.SelectMany(node => Notes(node, report)).Select(Note),
            .. FaultNotes.Of(report).Select(Warning),
            .. ArchiveNotes(report.Archive).Select(Note),
            .. Loads(report, hosts),
            Groups(report, hosts),
            .. PlacementNotes(report).Select(Warning),
        ];
        if (report.Indexes.Count > 0)
        {
            rows.Add(Indexes(report));
        }

        if (report.PoliciesUnenforced)
        {
            rows.Add(new Markup("[yellow]Policies are stored, but not enforced,[/] because this node does not require "
                + "authentication. Start it with --auth on to enforce them."));
        }

        return new Rows(rows);
    }

    internal static IEnumerable<string> ArchiveNotes(ArchivePart? archive)
    {
        foreach (ArchiveProblemPart node in archive?.NodeProblems ?? [])
        {
            yield return $"[red]Node {node.Node} cannot use the archive[/]: "
                + Terminal.Plain(node.Problem).EscapeMarkup();
        }

        if (archive is { TablesNotRecorded.Count: > 0 })
        {
            yield return "[yellow]Point-in-time recovery is enabled but has not started[/] for "
                + $"{string.Join(", ", archive.TablesNotRecorded).EscapeMarkup()}. `dyna backup status` says why.";
        }
    }

    /// <summary>1 d 2 h, 3 h 4 min, 5 min 6 s or 7 s.</summary>
    internal static string Duration(TimeSpan time) => time switch
    {
        { TotalDays: >= 1 } => FormattableString.Invariant($"{time.Days} d {time.Hours} h"),
        { TotalHours: >= 1 } => FormattableString.Invariant($"{time.Hours} h {time.Minutes} min"),
        { TotalMinutes: >= 1 } => FormattableString.Invariant($"{time.Minutes} min {time.Seconds} s"),
        _ => FormattableString.Invariant($"{time.Seconds} s"),
    };

    /// <summary>A replica in a few words: node, role, index, lag, what it fetches.</summary>
    internal static string Words(ReplicaPart replica)
    {
        List<string> words = [FormattableString.Invariant($"{replica.Node}: {replica.Role}")];
        if (replica.AppliedIndex is { } applied)
        {
            words.Add(FormattableString.Invariant($"at {applied}"));
        }

        if (replica.Lag is > 0)
        {
            words.Add(FormattableString.Invariant($"lag {replica.Lag}"));
        }

        if (replica.FetchBytes > 0)
        {
            words.Add(FormattableString.Invariant(
                $"fetching {100.0 * replica.FetchedBytes / replica.FetchBytes:F0} %"));
        }
        else if (replica.NeedsSnapshot)
        {
            words.Add("needs a snapshot");
        }

        if (replica is { Problem: "damaged" or "disputed" or "disk hangs" } or { Problem: "stalled", Voter: true })
        {
            words.Add(replica.Problem);
        }

        if (replica.Leaving)
        {
            words.Add("leaving");
        }
        else if (!replica.Voter && replica.Role is not "learner")
        {
            words.Add("non-voting");
        }

        return string.Join(", ", words);
    }

    /// <summary>One line for each version, with its nodes unless all have it.</summary>
    private static IEnumerable<string> Versions(StatusReport report) =>
        from node in report.Nodes
        where node.Version is not null
        group node.Id by node.Version into same
        let isOfAll = same.Count() == report.Nodes.Count(static node => node.Alive)
        select $"Version {same.Key}" + (isOfAll ? "" : $" on node {string.Join(", ", same)}");

    private static Table Nodes(StatusReport report, NodeHosts hosts, TimeProvider time)
    {
        bool isLab = report.Nodes.Any(static node => node.LabName is not null);
        string[] first = isLab ? ["Node", "Lab"] : ["Node"];
        Table table = TableOf([.. first, "Zone", "State", "HTTP, gRPC and node ports", "Leader of"]);

        foreach (NodePart node in report.Nodes)
        {
            List<string> cells =
            [
                hosts.Label(node.Id),
                node.Zone.EscapeMarkup(),
                State(node, time),
                Addresses(node).EscapeMarkup(),
                FormattableString.Invariant(
                    $"{report.Groups.Count(group => group.Leader == node.Id)} of {CopiesOn(node, report)}"),
            ];
            if (isLab)
            {
                cells.Insert(1, node.LabName ?? "-");
            }

            table.AddRow([.. cells]);
        }

        return table;
    }

    private static Table[] Loads(StatusReport report, NodeHosts hosts)
    {
        Table table = TableOf("Node", "Data", "Disk space for data", "CPU", "Req/s");
        foreach (NodePart node in report.Nodes)
        {
            if (node is { Storage: true, Load: { } load })
            {
                table.AddRow(
                    hosts.Label(node.Id), JobView.Size(load.Bytes), JobView.Size(load.CapacityBytes),
                    $"{100 * load.Cpu:F0} % of {load.Processors}", $"{load.RequestsPerSecond:F0}");
            }
        }

        return table.Rows.Count > 0 ? [table] : [];
    }

    private static IEnumerable<string> PlacementNotes(StatusReport report)
    {
        foreach (TaskPart task in report.Tasks.Where(static one => one.State == "running"))
        {
            yield return TaskView.Line(task);
        }

        foreach (NodePart node in report.Nodes.Where(static one => one.Evacuation is "drained" or "away"))
        {
            yield return node.Evacuation == "drained"
                ? TaskView.Drained(report.Tasks.Last(task => task.Node == node.Id))
                : $"Node {node.Id} is away, so its replicas go to other nodes. Start it again, or run "
                    + $"`dyna node remove {node.Id}`.";
        }

        foreach (GroupPart group in report.Groups.Where(static one => one.Load?.HotHash is not null))
        {
            yield return $"Group {group.Id} has a hot key (hash {group.Load?.HotHash}), whose load a split cannot "
                + "divide. `dyna hot-keys` shows the key.";
        }

        if (report.LimitingZone is { } zone)
        {
            yield return $"The smallest zone, {zone.Name}, limits the cluster to {JobView.Size(zone.CapacityBytes)}, "
                + "because each zone stores all data. Add the next node there.";
        }
    }

    /// <summary>What does not fit a cell.</summary>
    private static IEnumerable<string> Notes(NodePart node, StatusReport report)
    {
        if (node is { State: "removed" } && CopiesOn(node, report) is > 0 and var copies)
        {
            yield return $"[yellow]Node {node.Id} is removed but still has replicas of {copies} "
                + (copies == 1 ? "group. " : "groups. ")
                + (node.Alive ? "Keep it running.[/]" : "Restart it, or start a node in another zone.[/]");
        }
        else if (node is { State: "active", Alive: false, Silence: { Length: > 0 } silence })
        {
            yield return $"[red]Node {node.Id} is unreachable[/]: {silence.EscapeMarkup()}";
        }

        if (node is { State: "active" } && FeatureLevels.Above(node.Level).Any())
        {
            yield return $"[yellow]Node {node.Id} runs an older version or uses --hold-level[/]. Unavailable features: "
                + string.Join(", ", FeatureLevels.Above(node.Level));
        }

        if (node is { Alive: true, ClockIsOff: true })
        {
            yield return FormattableString.Invariant(
                $"[yellow]The clock of node {node.Id} is {Math.Abs(node.ClockAheadSeconds):F1} s ")
                + (node.ClockAheadSeconds > 0 ? "ahead" : "behind") + ", so the node cannot lead groups.[/]";
        }

        if (node is { Alive: true, DiskGivesWay: true })
        {
            yield return $"[yellow]The disk of node {node.Id} is nearly full, so the node cannot lead groups.[/]"
                + (node.DiskIsCritical ? " [red]Its replicas are paused.[/] Free some space or replace it." : "");
        }
    }

    private static int CopiesOn(NodePart node, StatusReport report)
        => report.Groups.Count(group => group.Replicas.Any(replica => replica.Node == node.Id));

    private static Table Groups(StatusReport report, NodeHosts hosts)
    {
        Table table = TableOf("Group", "Leader", "Replicas", "Size", "Req/s", "Node: role, applied index");
        foreach (GroupPart group in report.Groups)
        {
            table.AddRow(
                group.LowHash is null ? "0 (catalog)" : Number(group.Id),
                group.Leader is { } leader ? $"node {hosts.Label(leader)}" : "[red]none[/]",
                FormattableString.Invariant($"[{ColourOf(group)}]{group.Copies}/{group.CopiesWanted}[/]"),
                group.Load is null ? "-" : JobView.Size(group.Load.Bytes),
                group.Load is null ? "-" : $"{group.Load.RequestsPerSecond:F0}",
                string.Join(Environment.NewLine, group.Replicas.Select(replica => Marked(replica))));
        }

        return table;
    }

    private static string ColourOf(GroupPart group)
        => !group.IsWritable ? "red" : group.Copies < group.CopiesWanted ? "yellow" : "green";

    private static Table Indexes(StatusReport report)
    {
        Table table = TableOf("Table", "Index", "State", "Items scanned");
        foreach (IndexPart index in report.Indexes)
        {
            table.AddRow(
                index.Table.EscapeMarkup(),
                index.Name.EscapeMarkup(),
                $"[yellow]{index.State}[/]",
                index.BackfilledItems.ToString("N0", CultureInfo.InvariantCulture));
        }

        return table;
    }

    /// <summary>As narrow as it can be.</summary>
    private static Table TableOf(params string[] columns)
    {
        Table table = new Table().SimpleBorder();
        foreach (string column in columns)
        {
            table.AddColumn(new TableColumn(column).PadLeft(0).PadRight(1));
        }

        return table;
    }

    private static string Marked(ReplicaPart replica)
    {
        string words = Words(replica).EscapeMarkup();
        return replica.Role switch
        {
            "leader" or "follower" when replica.Problem is not null => $"[red]{words}[/]",
            "leader" => $"[bold]{words}[/]",
            "follower" => words,
            "unknown" => $"[red]{words}[/]",
            _ => $"[yellow]{words}[/]",
        };
    }

    private static string State(NodePart node, TimeProvider time) => node switch
    {
        { State: "removed" } => "[grey]removed[/]",
        { Evacuation: { } evacuation } => $"[{(node.Alive ? "yellow" : "red")}]{evacuation}[/]",
        { Alive: true, ClockIsOff: true } => "[yellow]clock offset[/]",
        { Alive: true, DiskIsSlow: true } => "[yellow]slow disk[/]",
        { Alive: true, DiskIsNearlyFull: true } => "[yellow]disk nearly full[/]",
        { Alive: true } => $"[green]up {Duration(TimeSpan.FromSeconds(node.UptimeSeconds))}[/]",
        { SilentSince: { } since } => $"[red]unreachable{Environment.NewLine}since {DataSafety.Clock(since, time)}[/]",
        _ => "[red]unreachable[/]",
    };

    /// <summary>host:port port port when it is one host, as it nearly always is.</summary>
    private static string Addresses(NodePart node)
    {
        (string Host, string Port)[] ports = [.. new[] { node.HttpAddress, node.GrpcAddress, node.NodeAddress }
            .Select(static address => address.LastIndexOf(':') is >= 0 and var at
                ? (address[..at], address[(at + 1)..])
                : ("", "-"))];
        string[] hosts = [.. ports.Select(static one => one.Host).Where(static host => host.Length > 0).Distinct()];
        return hosts is [var host]
            ? $"{host}:{string.Join(' ', ports.Select(static one => one.Port))}"
            : string.Join(Environment.NewLine, ports.Select(static one => $"{one.Host}:{one.Port}"));
    }

    private static string Number(ulong number) => number.ToString(CultureInfo.InvariantCulture);
}
