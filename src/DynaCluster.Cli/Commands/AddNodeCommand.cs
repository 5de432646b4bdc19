using System.CommandLine;
using DynaCluster.Cli.Lab;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna node add: prints the command that joins a machine, and follows the new node's progress.</summary>
internal sealed class AddNodeCommand(CliContext context)
{
    private static readonly TimeSpan s_joinPatience = TimeSpan.FromHours(1);

    /// <summary>Balancing is no task and reports no end, so it counts as finished after so long without a move.
    /// </summary>
    private static readonly TimeSpan s_quietTime = TimeSpan.FromSeconds(10);

    public Command Create()
    {
        Option<string?> zone = Arguments.Text(
            "--zone", "Z", "The availability zone of the new node. Default: a new zone if there are fewer than three, "
            + "else the zone with the least disk space.");
        zone.Validators.Add(LabCommands.CheckZone);
        Option<bool> noWait = Arguments.Flag(
            "--no-wait",
            "Only print the command. Default: wait up to an hour for the node to join, then until no replica moves.");
        Command command = new("add", "Print the command that joins a new machine, and follow the new node's progress.")
        {
            zone, noWait,
        };
        ClusterConnector connector = new(context);
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
            using AdminClient owned = client;
            JoinView view = new(status, parsed.GetValue(zone));
            context.WriteLines(connector.NamesOf(parsed).Count > 0
                ? view.ForLab()
                : view.ForMachine(await FindArchiveAsync(client, token)));
            if (!parsed.GetValue(noWait))
            {
                await FollowAsync(new ClusterWatch(context, status, connector, parsed), parsed.GetValue(zone), token);
            }

            return CliExitCodes.Done;
        });
        return command;
    }

    /// <param name="zone">Null to follow the next storage node of any zone.</param>
    internal async Task FollowAsync(ClusterWatch watch, string? zone, CancellationToken token)
    {
        ulong id = await WaitForJoinAsync(watch, zone, token);
        (long changedAt, int replicas) = (context.Time.GetTimestamp(), 0);
        while (context.Time.GetElapsedTime(changedAt) < s_quietTime)
        {
            await watch.PollAsync(token);
            NodeReport node = watch.Status.Nodes.First(one => one.Definition.Id == id);
            if (!node.Definition.TakesReplicas)
            {
                throw new CliException($"Node {id} was drained, replaced or removed. See `dyna status`.");
            }

            int before = replicas;
            replicas = watch.Status.Groups.Count(group => group.Replicas.Any(one => one.Node == id && one.Voter));
            string? pending = FindPending(watch.Status, id);
            if (pending is not null || replicas != before)
            {
                changedAt = context.Time.GetTimestamp();
                watch.Report($"Node {id} has {TaskView.Replicas(replicas)}{(pending is null ? "" : "; ")}{pending}.");
            }
        }

        bool lacksZones = ZoneSize.Of(watch.Status).Length < ZoneSize.Needed;
        watch.Report(replicas > 0
            ? $"Node {id} is in service with {TaskView.Replicas(replicas)}, and no replica is moving."
            : $"Node {id} is in service, but has no replicas yet. " + (lacksZones
                ? "Groups are replicated when there are storage nodes in three zones."
                : "It gets some when a move evens out the nodes, for example after `dyna group split`."));
    }

    private static string? FindPending(ClusterStatusResponse status, ulong id)
        => status.Groups.FirstOrDefault(group
            => group.Replicas.Any(one => one.Node == id && one is { Voter: false, State: not null })) is { } copied
            ? $"receiving group {copied.Group}"
        : status.Nodes.FirstOrDefault(static one => one is { Alive: false, Definition.TakesReplicas: true }) is { } down
            ? $"balancing waits until node {down.Definition.Id} responds, or is replaced or removed"
        : !LabSnapshot.IsHealthy(status, 0) ? "waiting for all groups to have their leaders and replicas"
        : status.Groups.Any(static group => group.Replicas.Any(static one => one.State?.Load?.IsCleaning == true))
            ? "balancing waits for the cleanup after a split"
        : null;

    /// <returns>Null if the caller may not see the archive's status, or it is unavailable.</returns>
    private static async Task<ArchiveStatusResponse?> FindArchiveAsync(AdminClient client, CancellationToken token)
    {
        try
        {
            return await client.ArchiveStatusAsync(token);
        }
        catch (AdminException)
        {
            return null;
        }
    }

    private async Task<ulong> WaitForJoinAsync(ClusterWatch watch, string? zone, CancellationToken token)
    {
        HashSet<ulong> known = [.. watch.Status.Nodes.Select(static node => node.Definition.Id)];
        long begun = context.Time.GetTimestamp();
        while (context.Time.GetElapsedTime(begun) < s_joinPatience)
        {
            watch.Report("Waiting for the node to join. Ctrl+C stops only the waiting.");
            await watch.PollAsync(token);
            if (watch.Status.Nodes.Select(static node => node.Definition).FirstOrDefault(node
                => node.Storage && !known.Contains(node.Id) && node.Zone == (zone ?? node.Zone)) is { } joined)
            {
                watch.Report(Terminal.Plain($"Node {joined.Id} at {joined.NodeAddress} has joined in {joined.Zone}."));
                return joined.Id;
            }
        }

        throw new CliException("No node has joined within an hour. Check the new node's log.");
    }
}
