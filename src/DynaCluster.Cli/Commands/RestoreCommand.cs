using System.CommandLine;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna backup restore: restores one table, or all tables of a lost cluster.</summary>
internal sealed class RestoreCommand(CliContext context)
{
    private readonly BackupAction _action = new(context);

    private readonly Argument<string?> _source = new("SOURCE")
    {
        Description = $"The backup to restore. {BackupAction.BackupForms} With --at, specify a table instead.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _target = Arguments.Text(
        "--to", "NAME", "The name of the new table, which must not exist. Default: the name of the source table.");

    private readonly Option<long?> _at = RestoreTime.Option(
        "Restore the table as it was at this time, using point-in-time recovery.", context.Time);

    private readonly DeletedTableOption _deleted = new();

    private readonly Option<bool> _inexact = Arguments.Flag(
        "--inexact",
        "Accept a time at which the nodes' clocks disagreed. The result may contain part of a transaction.");

    private readonly Option<string?> _cluster = Arguments.Text(
        "--cluster", "ID", "Restore from another cluster in the archive, as shown by `dyna backup list --lost`.");

    private readonly Option<bool> _all = Arguments.Flag(
        "--all",
        "Restore all tables of --cluster with all their settings, including TTL. Tables with point-in-time recovery "
        + "are restored as of one common time, and the others from their newest backups that are not later than --at. "
        + "From an encrypted archive, the users, access keys, groups, roles, policies and networks are restored too. "
        + "Regions, replicas and Kinesis destinations are only listed. If anything else is left out, the exit code is "
        + "1. To resume after an interruption, run the same command again.");

    private readonly Option<bool> _allowMissing = Arguments.Flag(
        "--allow-missing", "With --all: exit with 0 although some tables have no backup, or only an older one.");

    private readonly Option<bool> _retires = Arguments.Flag(
        "--retire-source",
        "With --all: first record that the lost cluster must not serve again, so that its nodes are held if they "
        + "return. It asks for confirmation, and fails while that cluster responds or writes to the archive.");

    public Command Create()
    {
        Command command = new(
            "restore",
            "Restore a backup, or a table as of a point in time, into a new table, and wait until that is ACTIVE. The "
            + "new table gets the items, indexes and capacity settings; only --all restores the other settings.")
        {
            _source, _target, _at, _deleted.Option, _inexact, _cluster, _all, _allowMissing, _retires, _action.Yes,
            _action.NoWait, _action.Json,
        };
        Arguments.Require(
            command, has => has(_source) != has(_all),
            "Specify either a backup, or a table with --at TIME, or --cluster ID --all.");
        Arguments.Require(
            command, has => !has(_all) || has(_cluster),
            "--all requires --cluster ID. `dyna backup list --lost` shows the clusters.");
        Arguments.Require(
            command, has => !has(_all) || !(has(_target) || has(_action.NoWait)),
            "--all cannot be combined with --to or --no-wait.");
        Arguments.Require(command, has => !has(_allowMissing) || has(_all), "--allow-missing requires --all.");
        Arguments.Require(command, has => !has(_retires) || has(_all), "--retire-source requires --all.");
        Arguments.Require(command, has => !has(_action.Yes) || has(_retires), "--yes requires --retire-source.");
        Arguments.Require(command, has => !has(_inexact) || has(_at) || has(_all), "--inexact requires --at or --all.");
        Arguments.Require(
            command, has => !has(_deleted.Option) || (has(_at) && has(_source)),
            "--deleted requires a table and --at.");
        return _action.Bind(command, RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, BackupSession session, CancellationToken token)
    {
        LostCluster? lost = parsed.GetValue(_cluster) is { } id
            ? BackupNames.FindCluster(await session.Admin.ListLostClustersAsync(token), id)
            : null;
        _action.Connector.AnnounceWrites();
        if (parsed.GetValue(_source) is not { } text)
        {
            return await RestoreAllAsync(parsed, session, lost!, token); // --all requires --cluster
        }

        ArchiveSelection source = new() { Timeline = lost?.Timeline ?? "", AllowsInexact = parsed.GetValue(_inexact) };
        string table = text;
        if (parsed.GetValue(_at) is { } time)
        {
            (source.TableName, source.TimeMs) = (table, time);
            source.Deleted = await _deleted.FindAsync(parsed, session, table, lost, token);
        }
        else
        {
            Job backup = await FindAsync(session, lost, text, token);
            (source.Backup, table) = (backup.Id, backup.Table.Name);
        }

        TargetTable target = new(session.Client, parsed.GetValue(_target) ?? table, session.Progress);
        if (parsed.GetValue(_target) is null && await target.FindAsync(token) is not null)
        {
            throw new CliException($"Table {table} exists, and a restore always creates a new table. Add --to NAME.");
        }

        Job job = await session.Admin.BeginRestoreAsync(source, target.Name, token);
        job = await _action.FollowAsync(parsed, session, job, token);
        if (!job.IsActive)
        {
            await target.WaitAsync(token);
            if (RestoredSettings.TtlAttributeOf(job.Table) is not null)
            {
                session.Progress.Say(
                    $"TTL is off in {target.Name}. Enabling it would delete {job.ExpiredItems:N0} expired items.");
            }
        }

        return _action.PrintJob(
            parsed, session, job,
            $"Restored {job.Items:N0} items of {table} as of {JobView.Time(JobView.TimeMs(job))} into {target.Name}.");
    }

    private async Task<int> RestoreAllAsync(
        ParseResult parsed, BackupSession session, LostCluster lost, CancellationToken token)
    {
        if (parsed.GetValue(_retires))
        {
            string cluster = lost.Timeline.Split('/')[0];
            if (await _action.ConfirmAsync(parsed, $"The nodes of {cluster} will refuse to serve.", token) is { } exit)
            {
                return exit;
            }

            await session.Admin.RetireClusterAsync(lost.Timeline, token);
            session.Progress.Say($"Retired the cluster {cluster}. Also remove its nodes from your load balancers.");
        }

        RestoreReport report = new(parsed.GetValue(_allowMissing), line =>
        {
            session.Progress.Dispose();
            _action.Print(parsed.GetValue(_action.Json) ? [] : [line]);
        });
        await new ClusterRestore(session, lost, report)
            .RunAsync(parsed.GetValue(_at) ?? 0, parsed.GetValue(_inexact), token);
        _action.Print(parsed, report.ToJson(lost.Timeline), []);
        return report.Succeeded ? CliExitCodes.Done : throw new CliException(report.Failure());
    }

    private static async Task<Job> FindAsync(
        BackupSession session, LostCluster? lost, string text, CancellationToken token)
    {
        try
        {
            return lost is null
                ? await session.FindAvailableAsync(text, null, token)
                : BackupNames.Find(lost.Backups, text, "dyna backup list --lost");
        }
        catch (CliException e) when (lost?.Problems is [.., var problem])
        {
            throw new CliException($"{e.Message} The list may be incomplete: {Terminal.Plain(problem)}", e);
        }
        catch (CliException e) when (BackupNames.IdOf(text) is null)
        {
            throw new CliException($"{e.Message} To restore a table to a point in time, add --at TIME.", e);
        }
    }
}
