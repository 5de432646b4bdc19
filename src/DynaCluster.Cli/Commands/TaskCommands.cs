using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna task, and the commands that start a task: node drain, node replace, group split and cluster
/// replicas.</summary>
internal sealed class TaskCommands(CliContext context)
{
    public Command CreateTask()
    {
        Option<bool> json = Arguments.Flag("--json", "Print the result as JSON. Later versions only add fields.");
        Command command = new(
            "task", "List the running and recent drains, replacements, repairs, splits and changes of replicas.")
        {
            json, CreateWait(), CreateCancel(),
        };
        ClusterConnector connector = new(context);
        connector.AddTo(command);
        foreach (Command child in command.Subcommands)
        {
            // Otherwise `dyna task --endpoint A cancel 1` would cancel a task of the default cluster.
            Arguments.Require(child, has => !command.Options.Any(has), $"Put the options after `{child.Name}`.");
        }

        command.SetAction(async (parsed, token) =>
        {
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
            client.Dispose();
            TaskPart[] tasks = [.. status.Tasks.Select(TaskPart.Of)];
            context.WriteLines(parsed.GetValue(json) ? [TaskView.Json(tasks)] : TaskView.Lines(tasks, context.Time));
            return CliExitCodes.Done;
        });
        return command;
    }

    public Command CreateDrain()
    {
        Argument<NodeName> node = Arguments.OfClusterNode("The node to drain.");
        Option<bool> force = ForceOption();
        Command command = new(
            "drain",
            "Move a node's leaders and replicas to other nodes. The node stays empty until you remove it or cancel the "
            + "task.")
        {
            node, force,
        };
        return Starting(command, (parsed, connector) => new BeginTaskRequest
        {
            Task = new() { Kind = ClusterTaskKind.Drain, Node = connector.IdOf(parsed.GetValue(node), parsed) },
            Force = parsed.GetValue(force),
        });
    }

    public Command CreateReplace()
    {
        Argument<NodeName> node = Arguments.OfClusterNode("The node to drain, which may be unreachable.", "OLD");
        Argument<NodeName> replacement = Arguments.OfClusterNode("The node that takes its replicas.", "NEW");
        Option<bool> force = ForceOption();
        Command command = new("replace", "Move all replicas of a node to one other node, which has already joined.")
        {
            node, replacement, force,
        };
        return Starting(command, (parsed, connector) => new BeginTaskRequest
        {
            Task = new()
            {
                Kind = ClusterTaskKind.Replace,
                Node = connector.IdOf(parsed.GetValue(node), parsed),
                Replacement = connector.IdOf(parsed.GetValue(replacement), parsed),
            },
            Force = parsed.GetValue(force),
        });
    }

    public Command CreateGroup()
    {
        Argument<uint> group = Arguments.OfGroup("Number of the partition group, as shown by `dyna status`.");
        Option<ulong?> at = Arguments.Hash(
            "--at", "The first hash of the new group, as a hexadecimal number of 16 digits. `dyna status --json` "
            + "shows the ranges. Default: the middle of the group's bytes.");
        Command split = new(
            "split",
            "Split a partition group in two. This cannot be undone.")
        {
            group, at,
        };
        return new Command("group", "Manage partition groups. For groups of users, see `dyna groups`.")
        {
            Starting(split, (parsed, _) => new BeginTaskRequest
            {
                Task = new()
                {
                    Kind = ClusterTaskKind.Split, Group = parsed.GetValue(group), Hash = parsed.GetValue(at) ?? 0,
                },
            }),
        };
    }

    public Command CreateCluster()
    {
        Argument<string> count = new("COUNT") { Description = "3 or 5. A new cluster has 3." };
        count.AcceptOnlyFromAmong("3", "5");
        Command replicas = new(
            "replicas",
            "Set the number of replicas of every partition group. Five replicas tolerate two node failures, and need "
            + "five storage nodes with at most two in a zone.")
        {
            count,
        };
        return new Command("cluster", "Set up a new cluster, update its files, or change its number of replicas.")
        {
            new InitCommand(context).Create(),
            UpdateFilesCommand.Create(context),
            Starting(replicas, (parsed, _) => new BeginTaskRequest
            {
                Task = new() { Kind = ClusterTaskKind.Replicas, Replicas = parsed.GetValue(count) == "5" ? 5u : 3u },
            }),
        };
    }

    /// <summary>Prints a task's progress until it ends.</summary>
    /// <returns>The exit code.</returns>
    internal async Task<int> FollowAsync(ClusterWatch watch, uint id, CancellationToken token)
    {
        // Ids only grow, so a status without a later task can be older than the task.
        while (watch.Status.Tasks.All(one => one.Task.Id < id))
        {
            await watch.PollAsync(token);
        }

        TaskPart task = Find(watch.Status, id);
        while (task.State == "running")
        {
            watch.Report(TaskView.Line(task));
            await watch.PollAsync(token);
            task = Find(watch.Status, id);
        }

        watch.Report(TaskView.Line(task));
        if (task.State == "done" && watch.Status.Tasks.LastOrDefault(one => one.Task.Node == task.Node)?.Task.Id == id
            && watch.Status.Nodes.Any(node => node.Definition.Id == task.Node
                && node.Definition is { State: NodeState.Active, Evacuation: Evacuation.Draining }))
        {
            context.WriteLine(TaskView.Drained(task));
        }

        return task.State == "done" ? CliExitCodes.Done : CliExitCodes.Failed;
    }

    private static TaskPart Find(ClusterStatusResponse status, uint id) => TaskPart.Of(
        status.Tasks.FirstOrDefault(one => one.Task.Id == id)
        ?? throw new CliException($"There is no task {id}. `dyna task` lists the tasks."));

    private static Option<bool> ForceOption() => Arguments.Flag(
        "--force",
        "Proceed even if the node has the only archive of backups, or the files of a running import or export. These "
        + "files do not move.");

    private Command Starting(Command command, Func<ParseResult, ClusterConnector, BeginTaskRequest> requestOf)
    {
        Option<bool> noWait = Arguments.Flag(
            "--no-wait",
            "Return when the task has started. Default: show its progress until it ends, and exit with 1 if it is "
            + "cancelled. Ctrl+C does not cancel it.");
        command.Options.Add(noWait);
        ClusterConnector connector = new(context) { IsDestructive = true };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            BeginTaskRequest request = requestOf(parsed, connector);
            bool waits = !parsed.GetValue(noWait);
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token, waits);
            using AdminClient owned = client;
            uint id = (await client.BeginTaskAsync(request, token)).Id;
            string cancel =
                request.Task.Kind == ClusterTaskKind.Replicas ? "" : $"; `dyna task cancel {id}` cancels it";
            context.WriteLine(waits
                ? $"Started task {id}. It continues after Ctrl+C{cancel}."
                : $"Started task {id}. Follow it with `dyna task wait {id}`.");
            return waits ? await FollowAsync(new(context, status, connector, parsed), id, token) : CliExitCodes.Done;
        });
        return command;
    }

    private Command CreateWait()
    {
        Argument<uint> id = Arguments.OfTask();
        Command command = new("wait", "Show a task's progress until it ends. Exit with 1 if it is cancelled.") { id };
        ClusterConnector connector = new(context);
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
            client.Dispose();
            ClusterWatch watch = new(context, status, connector, parsed);
            if (status.Tasks.All(one => one.Task.Id < parsed.GetValue(id)))
            {
                await watch.PollAsync(token); // it may just have been started through another node
            }

            return await FollowAsync(watch, Find(watch.Status, parsed.GetValue(id)).Id, token);
        });
        return command;
    }

    private Command CreateCancel()
    {
        Argument<uint> id = Arguments.OfTask();
        Command command = new(
            "cancel",
            "Cancel a task. A move or split that is in progress finishes. A draining or drained node takes replicas "
            + "again.")
        {
            id,
        };
        ClusterConnector connector = new(context) { IsDestructive = true };
        connector.AddTo(command);
        command.SetAction(async (parsed, token) =>
        {
            using AdminClient client = (await connector.OpenAsync(parsed, token, needsStatus: false)).Client;
            ClusterTask task = await client.CancelTaskAsync(parsed.GetValue(id), token);
            context.WriteLine(TaskView.Line(TaskPart.Of(new TaskReport { Task = task })));
            return CliExitCodes.Done;
        });
        return command;
    }
}
