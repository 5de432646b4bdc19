using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using Spectre.Console;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna status: shows how safe the data is, and the state of nodes, groups and replicas.</summary>
internal sealed class StatusCommand(CliContext context, ClusterConnector connector)
{
    private static readonly TimeSpan s_watchPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The archive's state needs every group's leader, and the status must not wait for an election.</summary>
    private static readonly TimeSpan s_detailsPatience = TimeSpan.FromSeconds(3);

    private readonly Option<bool> _oneCopy = new("--accept-one-copy")
    {
        Description = "With --check: accept that three or more storage nodes keep one copy of the data, because they "
            + "are in fewer than three zones.",
    };

    public static Command Create(CliContext context)
    {
        Option<bool> json = new("--json") { Description = "Print the result as JSON. Later versions only add fields." };
        Option<bool> watch = new("--watch")
        {
            Description = "Refresh the status twice a second until you press Ctrl+C.",
        };
        Option<bool> check = new("--check")
        {
            Description = $"Print only the summary and set the exit code: {CliExitCodes.Done} if every group has all "
                + $"its replicas, {CliExitCodes.Failed} if one is missing, damaged or stalled, a link is down, a "
                + "clone or rollback was detected, or three storage nodes keep only one copy, and "
                + $"{CliExitCodes.Unwritable} if a group does not accept writes or no node responds.",
        };
        ClusterConnector connector = new(context);
        StatusCommand status = new(context, connector);
        Command command = new(
            "status",
            "Show whether the data is fully replicated, and list the nodes, partition groups, replicas, leaders, "
            + "lag, sizes, load and running tasks.")
        {
            json, watch, check, status._oneCopy,
        };
        connector.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(watch) && (result.GetValue(json) || result.GetValue(check)))
            {
                result.AddError("--watch cannot be combined with --json or --check.");
            }

            if (result.GetValue(status._oneCopy) && !result.GetValue(check))
            {
                result.AddError("--accept-one-copy needs --check.");
            }
        });
        command.SetAction((parsed, token) => parsed.GetValue(watch)
            ? status.WatchAsync(parsed, token)
            : status.ShowAsync(parsed, parsed.GetValue(json), parsed.GetValue(check), token));
        return command;
    }

    internal static int ExitCodeOf(DataSafety safety)
        => !safety.IsWritable ? CliExitCodes.Unwritable
            : !safety.IsComplete ? CliExitCodes.Failed
            : CliExitCodes.Done;

    private async Task<int> ShowAsync(ParseResult parsed, bool isJson, bool checks, CancellationToken token)
    {
        AdminClient client;
        ClusterStatusResponse status;
        try
        {
            (client, status) = await connector.OpenAsync(parsed, token);
        }
        catch (Exception e) when (checks && e is AdminException or CliException)
        {
            context.Errors.WriteLine("dyna: " + e.Message);
            return CliExitCodes.Unwritable;
        }

        Task<RegionStatusResponse?> regions = TryAsync(
            isWanted: true,
            ending => RegionHealth.ReadAsync(connector, parsed, status, one => one.RegionStatusAsync(ending), ending),
            token);
        ArchivePart? archive = await ReadArchiveAsync(client, isWanted: isJson || !checks, token);
        if (isJson)
        {
            context.WriteLine(ReportOf(status, archive, parsed).ToJson());
        }
        else if (checks)
        {
            context.WriteLine(DataSafety.Of(status).Tell(context.Time));
            status.Doubts.ToList().ForEach(doubt => context.WriteLine(Terminal.Plain(doubt)));
            foreach (NodeReport node in status.Nodes.Where(static node => node.NextStartBlocked))
            {
                context.Errors.WriteLine(NodeHosts.Of(status).AddTo(FaultNotes.OfBlockedStart(node.Definition.Id)));
            }
        }
        else
        {
            context.Console.Write(StatusView.Of(ReportOf(status, archive, parsed), context.Time));
        }

        // Restarts wait for the exit code, so it must not depend on another cluster.
        RegionHealth.WarnOfStoppedTables(context, await regions ?? new());
        return checks ? Check(DataSafety.Of(status), parsed.GetValue(_oneCopy)) : CliExitCodes.Done;
    }

    private int Check(DataSafety safety, bool acceptsOneCopy)
    {
        if (!safety.LacksZones || acceptsOneCopy)
        {
            return ExitCodeOf(safety);
        }

        context.Errors.WriteLine("The storage nodes are in fewer than three zones, so they keep only one copy of the "
            + "data. Restart them one at a time with --zone a, b and c. To accept one copy, add --accept-one-copy.");
        return Math.Max(CliExitCodes.Failed, ExitCodeOf(safety));
    }

    private async Task<int> WatchAsync(ParseResult parsed, CancellationToken token)
    {
        (AdminClient client, ClusterStatusResponse status) = await connector.OpenAsync(parsed, token);
        Task<ArchivePart?> reading = ReadArchiveAsync(client, isWanted: true, token);
        ArchivePart? archive = null;
        StatusReport first = ReportOf(status, archive, parsed);
        await context.Console.Live(StatusView.Of(first, context.Time)).StartAsync(async live =>
        {
            while (!token.IsCancellationRequested)
            {
                await Task.Delay(s_watchPause, context.Time, token);
                try
                {
                    (client, status) = await connector.OpenAsync(parsed, token); // the previous node may be gone
                    if (reading.IsCompleted)
                    {
                        archive = await reading ?? archive;
                        reading = ReadArchiveAsync(client, isWanted: true, token);
                    }
                    else
                    {
                        client.Dispose();
                    }

                    live.UpdateTarget(StatusView.Of(ReportOf(status, archive, parsed), context.Time));
                }
                catch (AdminException)
                {
                    // What was shown stays until somebody answers again.
                }
            }
        });
        return CliExitCodes.Done;
    }

    /// <summary>Disposes the client.</summary>
    private async Task<ArchivePart?> ReadArchiveAsync(AdminClient client, bool isWanted, CancellationToken token)
    {
        using AdminClient owned = client;
        return await TryAsync(isWanted, owned.ArchiveStatusAsync, token) is { } found ? ArchivePart.Of(found) : null;
    }

    /// <returns>Null if the response is not wanted, or the server does not respond in time.</returns>
    private async Task<T?> TryAsync<T>(bool isWanted, Func<CancellationToken, Task<T>> read, CancellationToken token)
        where T : class
    {
        using CancellationTokenSource late = new(s_detailsPatience, context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            return isWanted ? await read(ending.Token) : null;
        }
        catch (Exception e)
            when (e is AdminException or CliException or OperationCanceledException && !token.IsCancellationRequested)
        {
            return null;
        }
    }

    private StatusReport ReportOf(ClusterStatusResponse status, ArchivePart? archive, ParseResult parsed)
        => StatusReport.Of(status, context.Time, connector.NamesOf(parsed)) with { Archive = archive };
}
