using System.CommandLine;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Client.Admin;
using DynaCluster.Doctor;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna table rewind: previews and undoes the writes of a time window.</summary>
internal sealed class RewindCommand(CliContext context)
{
    private const string Partial = "Some items are left alone, so transactions that wrote them may be only partly "
        + "undone. Check those items with `dyna table history`, and repair them by hand.";

    private const string Repeated = "This window has been rewound, and is not rewound again. Another --filter or "
        + "other --attributes would start a new rewind.";

    private const string HistoryPermissions =
        "dynacluster:ReadHistory and dynamodb:GetItem on the table, without conditions on items or attributes";

    private readonly BackupAction _action = new(context, isDestructive: true);
    private readonly RewindAimOptions _aim = new();
    private readonly Argument<string> _table = new("TABLE") { Description = "The name of the table." };
    private readonly Option<long?> _from = RestoreTime.Option("The start of the window.", context.Time, "--from");
    private readonly Option<long?> _to = RestoreTime.Option("The end of the window, exclusive.", context.Time, "--to");

    private readonly Option<bool> _apply = Arguments.Flag(
        "--apply", "Run the rewind after the preview. Both times must then be dates or Unix seconds.");

    private readonly Option<bool> _global = Arguments.Flag(
        "--allow-global", "Rewind a global table, although that can win over a write that is still on its way from "
        + "another region.");

    private readonly Option<bool> _partial = Arguments.Flag(
        "--allow-partial", "Rewind although some items are left alone, which can undo a part of a transaction.");

    private readonly Option<bool> _list = Arguments.Flag(
        "--list", "List the keys of all items that the window has changed, not only of those that are left alone.");

    public Command Create()
    {
        (_from.Required, _to.Required) = (true, true);
        Command command = new(
            "rewind",
            "Undo the writes of a time window in place, while the table serves requests. Items that were written again "
            + "later are listed, and need --allow-partial, which leaves them alone. Without that option, the exit code "
            + "is 3 if an item is written while the rewind runs. --filter and --attributes narrow the rewind. Without "
            + "--apply, only a preview is shown.")
        {
            _table, _from, _to, _apply, _global, _partial, _list, _action.Json,
        };
        _aim.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_apply) && new[] { _from, _to }.Any(option
                => result.GetResult(option) is { Tokens: [var time] } && !RestoreTime.IsFixed(time.Value)))
            {
                result.AddError("--apply needs fixed times, so that it undoes the window that you have previewed. "
                    + "Run the command without --apply, which prints them.");
            }
        });
        return _action.Bind(command, RunAsync);
    }

    private static string WarningOf(AimedRewind rewind) => rewind switch
    {
        { Attributes.Count: > 0 } => "A rewind undoes every change of these attributes in the window"
            + (rewind.Filter is null ? "" : " to the selected items") + ", including good ones.",
        { Filter: not null } => "A rewind undoes every write in the window to the selected items, including good ones.",
        _ => "A rewind undoes every write in the window, including good ones.",
    };

    private static bool IsAimed(AimedRewind rewind) => rewind is not { Filter: null, Attributes.Count: 0 };

    private static async Task ShowAsync(
        BackupSession session, AimedRewind rewind, RewindView view, CancellationToken token)
    {
        await using IAsyncEnumerator<RewindPage> pages = (IsAimed(rewind) || rewind.Sample > 0
            ? session.Admin.ReadAimedRewindAsync(rewind, token)
            : session.Admin.ReadRewindAsync(rewind.Window, token)).GetAsyncEnumerator(token);
        while (await session.Progress.WaitAsync("Reading the journal", pages.MoveNextAsync().AsTask()))
        {
            view.Add(pages.Current);
        }

        view.End(rewind.Window);
    }

    /// <summary>The default sample is left out if the caller may not see it.</summary>
    private async Task PreviewAsync(
        ParseResult parsed, BackupSession session, AimedRewind rewind, RewindView view, CancellationToken token)
    {
        try
        {
            await ShowAsync(session, rewind, view, token);
        }
        catch (AdminException e) when (e.InnerException is RpcException { StatusCode: StatusCode.PermissionDenied })
        {
            if (!_aim.IsSampleOptional(parsed))
            {
                throw new CliException($"{e.Message}\nA filter or a sample also needs {HistoryPermissions}.", e);
            }

            await ShowAsync(session, new AimedRewind(rewind) { Sample = 0 }, view, token);
            context.Errors.WriteLine($"The preview has no sample, because that needs {HistoryPermissions}.");
        }
        catch (AdminException e) when (e.InnerException is RpcException { StatusCode: StatusCode.Unavailable })
        {
            throw new CliException(
                $"{e.Message}\nRun `dyna status`, and repeat the command when all groups are available. A rewind that "
                + "has started continues by itself.", e);
        }

        if (view.IsEmpty && rewind.Filter is not null)
        {
            context.Errors.WriteLine("The filter matches no item that the window has changed. Check the types of its "
                + "values, or preview the window without it.");
            return;
        }

        foreach (string name in view.UnchangedAttributes)
        {
            string unchanged = Terminal.Plain($"The window has changed no attribute named {name} in these items.");
            context.Errors.WriteLine(name.AsSpan().ContainsAny('.', '[')
                ? throw new CliException($"{unchanged} --attributes takes top-level names; name the whole attribute.")
                : unchanged);
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, BackupSession session, CancellationToken token)
    {
        long nowMs = context.Time.GetUtcNow().ToUnixTimeMilliseconds();
        RewindWindow window = new()
        {
            TableName = parsed.GetRequiredValue(_table),
            FromMs = parsed.GetValue(_from) is > 0 and long from ? from : nowMs,
            ToMs = parsed.GetValue(_to) is > 0 and long to ? to : nowMs,
            AllowsGlobal = parsed.GetValue(_global),
            AllowsPartial = parsed.GetValue(_partial),
        };
        AimedRewind rewind = _aim.Read(parsed, window);
        if (parsed.GetValue(_apply))
        {
            return await ApplyAsync(parsed, session, rewind, token);
        }

        RewindView view = ViewOf(parsed);
        await PreviewAsync(parsed, session, rewind, view, token);
        WarnIfPartial(view);
        context.Errors.WriteLine(view.IsDone ? Repeated
            : view is { Pending: 0, LeavesItemsAlone: true } ? "No other item can be restored."
            : view.Pending == 0 ? "There is nothing to undo."
            : $"Nothing has been changed. {WarningOf(rewind)} --list shows their keys.\nTo rewind, run this with the "
                + $"same connection options:\n  dyna table rewind {ShellWord.Of(window.TableName)} "
                + $"--from {JobView.Time(window.FromMs)} --to {JobView.Time(window.ToMs)}{_aim.Repeat(parsed)} --apply"
                + (view.IsGlobal ? " --allow-global" : "") + (view.LeavesItemsAlone ? " --allow-partial" : ""));
        return CliExitCodes.Done;
    }

    private async Task<int> ApplyAsync(
        ParseResult parsed, BackupSession session, AimedRewind rewind, CancellationToken token)
    {
        RewindView preview = new(context.Errors, isJson: false);
        await PreviewAsync(parsed, session, rewind, preview, token);
        if (!preview.IsDone && rewind.Attributes is [_, ..] names && names.All(preview.UnchangedAttributes.Contains))
        {
            throw new CliException("No rewind was started. Check --attributes, the filter and the window.");
        }

        if (!preview.IsDone && preview.LeavesItemsAlone && !rewind.Window.AllowsPartial
            && !await IsRunningAsync(session, rewind.Window, token))
        {
            throw new CliException(ApiErrors.RewindPartial.Message);
        }

        context.Errors.WriteLine(preview.IsDone ? Repeated : WarningOf(rewind));
        rewind.Sample = 0;
        if (!preview.IsDone)
        {
            await RewindAsync(session, rewind, token);
        }

        RewindView report = ViewOf(parsed);
        try
        {
            await ShowAsync(session, rewind, report, token);
        }
        catch (AdminException e)
        {
            throw new CliException(
                $"The rewind is complete, but its report is not. Run the command again. {e.Message}", e);
        }

        WarnIfPartial(report);
        if (report.Pending > 0)
        {
            throw new CliException("The rewind ran under a Deny that does not apply to you now. Run the command again "
                + "to restore the rest.");
        }

        return report.LeavesItemsAlone && !rewind.Window.AllowsPartial ? CliExitCodes.Incomplete : CliExitCodes.Done;
    }

    /// <summary>A repeated command waits for its job, also if an item has been written meanwhile.</summary>
    private static async Task<bool> IsRunningAsync(BackupSession session, RewindWindow window, CancellationToken token)
        => (await session.Admin.ListJobsAsync(JobKind.Rewind, window.TableName, token))
            .Any(job => job.IsActive && (job.Rewind.FromMs, job.Rewind.ToMs) == (window.FromMs, window.ToMs));

    private void WarnIfPartial(RewindView view)
    {
        if (view.LeavesItemsAlone)
        {
            context.Errors.WriteLine(Partial);
        }
    }

    private async Task RewindAsync(BackupSession session, AimedRewind rewind, CancellationToken token)
    {
        _action.Connector.AnnounceWrites();
        Job job = await (IsAimed(rewind)
            ? session.Admin.BeginAimedRewindAsync(rewind, token)
            : session.Admin.BeginRewindAsync(rewind.Window, token));
        session.Progress.Say($"Started the {Names.TitleOf(job)} as job {job.Id.Name}. It continues if dyna stops, and "
            + "the same command waits for it again.");
        if (await session.WaitForEndAsync(job, token) is { Phase: not JobPhase.Completed } failed)
        {
            throw new CliException(failed.FailureMessage == ApiErrors.RewindPartial.Message
                ? failed.FailureMessage
                : $"{BackupSession.FailureOf(failed)} Some items may be restored already. The same command shows them, "
                    + "and restores the rest.");
        }
    }

    private RewindView ViewOf(ParseResult parsed)
        => new(context.Output, parsed.GetValue(_action.Json))
        {
            ListsSkipped = true,
            ListsOthers = parsed.GetValue(_list),
        };
}
