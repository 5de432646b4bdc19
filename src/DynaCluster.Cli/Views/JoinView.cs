using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>Writes the instructions that join a new node to a cluster.</summary>
internal sealed class JoinView
{
    private const int SeedsMax = 3;

    private readonly ClusterStatusResponse _status;
    private readonly NodeDefinition[] _members;
    private readonly string _zone;
    private readonly string[] _zoneAdvice;

    /// <param name="zone">Null to suggest one.</param>
    public JoinView(ClusterStatusResponse status, string? zone)
    {
        _status = status;
        _members =
        [
            .. status.Nodes.OrderByDescending(static node => node is { Alive: true, Definition.TakesReplicas: true })
                .Select(static node => node.Definition).Where(static node => node.State == NodeState.Active),
        ];
        string[] zones = [.. ZoneSize.Of(status).Select(static one => one.Name)];
        bool lacksZones = zones.Length < ZoneSize.Needed;
        _zone = zone ?? (lacksZones
            ? Enumerable.Range(1, ZoneSize.Needed).Select(static number => $"zone-{number}").Except(zones).First()
            : zones[0]);
        _zoneAdvice = lacksZones ? [$"Replication needs storage nodes in three zones; the cluster has {zones.Length}."]
            : zone is null ? [$"The zone with the least disk space is {_zone}. Use --zone to choose another."]
            : !zones.Contains(zone) ? [$"{zone} is a new zone. The cluster has {string.Join(", ", zones)}."]
            : [];
    }

    public IEnumerable<string> ForLab() =>
    [
        .. _zoneAdvice, "Run this in another terminal, with the lab's --dir if it has one:", "",
        $"  dyna lab add --zone {_zone} --region {_status.Region}", "",
    ];

    /// <param name="archive">Null if it is unknown.</param>
    public IEnumerable<string> ForMachine(ArchiveStatusResponse? archive)
    {
        (string Options, string Note)[] parts = [.. Listeners(), .. Storage(archive)];
        string seeds = string.Join(',', _members.Take(SeedsMax).Select(static node => node.NodeAddress));
        string[] command =
        [
            $"  dynacluster --data DIR --zone {_zone} --region {_status.Region} --account {_status.Account}",
            $"    --join {Quote(seeds)}",
            .. parts.Where(static part => part.Options.Length > 0).Select(static part => "    " + part.Options),
        ];
        string[] lines =
        [
            .. _zoneAdvice, "Start the new node with this command:", "",
            .. command[..^1].Select(static line => line + " \\"), command[^1], "",
            "* DIR is an empty data directory. The node gets users, access keys and policies from the cluster.",
            .. parts.Select(static part => "* " + part.Note),
            "* Add any other options that all your nodes have, such as --auth, --memory or --split.",
        ];
        return lines.Select(Terminal.Plain);
    }

    public static string Quote(string word) => word.All(static c => char.IsAsciiLetterOrDigit(c)
        || c is '-' or '_' or '.' or ',' or ':' or '/')
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static Uri? Parse(string address)
        => Uri.TryCreate("http://" + address, UriKind.Absolute, out Uri? parsed) ? parsed : null;

    private IEnumerable<(string Options, string Note)> Listeners()
    {
        bool hasTls = _members.Any(static node => node.Tls);
        if (_members.All(static node => Parse(node.NodeAddress) is { IsLoopback: true }))
        {
            int port = 10 + (_members.Max(static node => Parse(node.HttpAddress)?.Port) ?? 8000);
            yield return (
                $"--port {port} --grpc-port {port + 1} --node-port {port + 2} --admin-port {port + 3}",
                "The cluster listens on loopback, so the node must run on the same machine, with free ports.");
        }
        else
        {
            yield return (
                "--bind 0.0.0.0 --advertise HOST" + (hasTls ? "" : " --insecure"),
                "HOST is the new machine's name." + (hasTls ? "" : " The cluster has no TLS, so it needs --insecure."));
        }

        if (hasTls)
        {
            yield return (
                "--certs CERTS",
                "CERTS is a copy of the certificate directory, without ca.key. If clients will use a new host name, "
                + "first run `dyna certs renew DIR --host HOST,...` with all names.");
        }
    }

    private IEnumerable<(string Options, string Note)> Storage(ArchiveStatusResponse? archive)
    {
        if (_members.Any(static node => node is { MasterKeys.Count: > 0, ThrowawayKey: false }))
        {
            yield return ("--master-key SOURCE", "SOURCE gives the other nodes' master keys, for example file:PATH.");
        }

        if (_members.Any(static node => node.Kinesis))
        {
            yield return ("--kinesis-endpoint URL", "URL and the Kinesis credentials are those of the other nodes.");
        }

        yield return archive switch
        {
            { Location: var bucket } when bucket.StartsWith("s3://", StringComparison.Ordinal) => (
                string.Join(' ', archive.S3Options.Prepend(bucket).Prepend("--archive").Select(Quote)),
                "The archive needs the same --s3-* options and credentials as on the other nodes."),
            { Timeline.Length: > 0 } => (
                $"--archive {Quote(archive.Location)}",
                "All storage nodes must share the archive. If it is on one node's disk, move it first."),
            _ => ("", "If the other nodes have --archive, give this node the same archive."),
        };
    }
}
