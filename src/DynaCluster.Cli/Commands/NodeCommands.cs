using System.CommandLine;
using DynaCluster.Cli.Lab;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna node and dyna transfer: commands that reconfigure a cluster.</summary>
internal static class NodeCommands
{
    private static readonly TimeSpan s_lookPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_movePatience = TimeSpan.FromMinutes(30);

    public static Command CreateNode(CliContext context) => new("node", "Manage the nodes of a cluster.")
    {
        new AddNodeCommand(context).Create(),
        Confirm(context),
        new TaskCommands(context).CreateDrain(),
        new TaskCommands(context).CreateReplace(),
        Remove(context),
    };

    public static Command CreateTransfer(CliContext context)
    {
        Argument<uint> group = Arguments.OfGroup("Number of the partition group, as shown by `dyna status`.");
        Argument<NodeName> node = Arguments.OfClusterNode("The node that becomes the leader.");
        ClusterConnector connector = new(context);
        Command command = new(
            "transfer",
            "Transfer a partition group's leadership to a node. The cluster may rebalance leaders a few seconds later.")
        {
            group, node,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            ulong id = connector.IdOf(parsed.GetValue(node), parsed);
            using AdminClient client = (await connector.OpenAsync(parsed, token)).Client;
            await client.TransferLeadershipAsync(parsed.GetValue(group), id, token);
            context.WriteLine($"Node {id} is now the leader of group {parsed.GetValue(group)}.");
            return CliExitCodes.Done;
        });
        return command;
    }

    /// <summary>Whether the node holds nothing any more, and every group has its replicas on living nodes. Of
    /// five replicas, another one may still be lost.</summary>
    internal static bool HasMoved(ClusterStatusResponse status, ulong node)
        => status.Groups.All(group => group.Replicas.All(replica => replica.Node != node))
            && (LabSnapshot.IsHealthy(status, 0) || (status.Replicas == ZoneRule.Five && status.Groups.All(
                static group => group.LeaderNode != 0 && group.Replicas.All(static one => one.Voter))));

    /// <summary>Whether a removed node keeps replicas because the others are in too few zones.</summary>
    internal static bool StaysInGroups(ClusterStatusResponse status, ulong node)
    {
        Dictionary<ulong, NodeDefinition> nodes =
            status.Nodes.Select(static one => one.Definition).ToDictionary(static one => one.Id);
        NodeDefinition[] usable = [.. status.Nodes
            .Where(other => other is { Alive: true, Definition.TakesReplicas: true } && other.Definition.Id != node)
            .Select(static other => other.Definition)];
        return status.Groups
            .Select(group => group.Replicas.Where(static one => !one.Leaving).Select(one => nodes[one.Node]).ToArray())
            .Any(members => members.Any(one => one.Id == node) && !ZoneRule.CanReplace(members, node, usable));
    }

    /// <summary>A node as whoever is to remove it should see it.</summary>
    internal static string Describe(ClusterStatusResponse status, ulong id, string? labName, TimeProvider time)
    {
        string name = FormattableString.Invariant($"node {id}") + (labName is null ? "" : $" (lab node {labName})");
        if (status.Nodes.FirstOrDefault(node => node.Definition.Id == id) is not { } node)
        {
            return name;
        }

        string state = node.Definition.State == NodeState.Removed ? "already removed"
            : node.Alive ? "reachable"
            : node.SilentSinceMs == 0 ? "unreachable"
            : "unreachable since "
                + DataSafety.Clock(DateTimeOffset.FromUnixTimeMilliseconds(node.SilentSinceMs), time);
        return $"{name} at {node.Definition.NodeAddress} in {node.Definition.Zone}, {state}";
    }

    private static Command Confirm(CliContext context)
    {
        Option<bool> acceptsLoss = Arguments.Flag(
            "--accept-loss", "Confirm the node although that discards acknowledged writes, as after a rollback.");
        ClusterConnector connector = new(context) { IsDestructive = true };
        Command command = new(
            "confirm",
            "Let a held node run, such as one whose address has changed. You promise that no other copy of the node "
            + "will run. The command acts on the node that it connects to, and needs no quorum. The exit code is 1 if "
            + "the node is still held.")
        {
            acceptsLoss,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            ConfirmNodeResponse response = await client.ConfirmNodeAsync(parsed.GetValue(acceptsLoss), token);
            context.WriteLine(response.Outcome.Length == 0
                ? $"Node {response.Node} is not held, so there is nothing to confirm."
                : $"Confirmed node {response.Node}. {Terminal.Plain(response.Outcome)}");
            return response.Remaining.Length == 0
                ? CliExitCodes.Done
                : throw new CliException($"The node is still held. {Terminal.Plain(response.Remaining)}");
        });
        return command;
    }

    private static Command Remove(CliContext context)
    {
        Argument<NodeName> node = Arguments.OfClusterNode("The node to remove.");
        Option<bool> sure = new("--yes") { Description = "Skip the confirmation prompt. Required without a terminal." };
        Option<bool> force = new("--force")
        {
            Description = "Remove the node even if it is reachable and not drained, or if no other node can take its "
                + "replicas. To shrink a cluster, prefer `dyna node drain`, which can be cancelled.",
        };
        Option<bool> waits = new("--wait")
        {
            Description = "Wait up to 30 minutes until the node's replicas have moved to other nodes. Exit with 1 if "
                + "they have not moved by then, or if the other nodes are in too few zones to take them.",
        };
        ClusterConnector connector = new(context);
        Command command = new(
            "remove",
            "Permanently remove a drained or unreachable node, and move any replicas that it has to other nodes. The "
            + "node can never rejoin with the same id.")
        {
            node, sure, force, waits,
        };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            bool isSure = parsed.GetValue(sure);
            if (!isSure && !context.IsAnswered)
            {
                context.Errors.WriteLine("dyna: There is no terminal to confirm the removal. Add --yes.");
                return CliExitCodes.Usage;
            }

            ulong id = connector.IdOf(parsed.GetValue(node), parsed);
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
            using AdminClient owned = client;
            string described = Describe(status, id, connector.NamesOf(parsed).GetValueOrDefault(id), context.Time);
            if (!isSure && !await context.Console.ConfirmAsync(
                $"Permanently remove {described.EscapeMarkup()}?", defaultValue: false, token))
            {
                return CliExitCodes.Failed;
            }

            await client.RemoveNodeAsync(id, parsed.GetValue(force), token);
            context.WriteLine($"Removed node {id}.");
            if (!StaysInGroups(status, id))
            {
                return parsed.GetValue(waits) ? await WaitAsync(context, client, id, token) : CliExitCodes.Done;
            }

            context.WriteLine(status.Replicas == ZoneRule.Five
                ? "No other node can take the removed node's replicas, so they stay in their groups until a node "
                    + "joins, or until you run `dyna cluster replicas 3`."
                : "The other nodes are in too few zones, so the removed node's replicas stay in their groups until a "
                    + "node in another zone joins. Keep the removed node running until then.");
            return parsed.GetValue(waits) ? CliExitCodes.Failed : CliExitCodes.Done;
        });
        return command;
    }

    private static async Task<int> WaitAsync(CliContext context, AdminClient client, ulong id, CancellationToken token)
    {
        long begun = context.Time.GetTimestamp();
        while (!HasMoved(await client.StatusAsync(token), id))
        {
            if (context.Time.GetElapsedTime(begun) > s_movePatience)
            {
                throw new CliException(
                    $"Timed out waiting for the replicas of node {id} to move. Check the progress with `dyna status`.");
            }

            await Task.Delay(s_lookPause, context.Time, token);
        }

        context.WriteLine(FormattableString.Invariant(
            $"The replicas moved to other nodes in {context.Time.GetElapsedTime(begun).TotalSeconds:F1} s."));
        return CliExitCodes.Done;
    }
}
