using System.CommandLine;
using System.Text.Json.Nodes;
using DynaCluster.Cli.Moving;
using DynaCluster.Cli.Views;
using DynaCluster.Doctor;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna backup: backups, point-in-time recovery and their jobs.</summary>
internal sealed class BackupCommands(CliContext context)
{
    private readonly Argument<string> _table = new("TABLE") { Description = "The name of the table." };

    private readonly Argument<string> _backup = new("BACKUP")
    {
        Description = "The backup. " + BackupAction.BackupForms,
    };

    public Command Create() => new("backup", "Back up and restore tables, and manage point-in-time recovery.")
    {
        CreateBackup(), List(), Show(), Delete(), new RestoreCommand(context).Create(), Protect(), Schedule(), Status(),
        DefaultsCommand.Create(context), new VerifyBackupCommand(context).Create(), Cancel(), ReplaceArchive(),
        TakeOver(), DiscardHistoryCommand.Create(context),
    };

    private static async Task<int> CancelAsync(
        BackupAction action, ParseResult parsed, BackupSession session, Job job, CancellationToken token)
    {
        if (job.Backup is { IsSystem: true } && await action.ConfirmAsync(
            parsed,
            $"This discards the only backup of the last state of the deleted table {job.Table.Name}, and its history.",
            token) is { } declined)
        {
            return declined;
        }

        action.Connector.AnnounceWrites();
        return await session.Admin.CancelJobAsync(job.Id, token) is null or { Phase: JobPhase.Completed }
            ? throw new CliException($"The {Names.TitleOf(job)} has already ended, so it was not cancelled.")
            : action.Print($"Cancelled the {Names.TitleOf(job)}.");
    }

    private Command CreateBackup()
    {
        BackupAction action = new(context);
        Option<string?> name = Arguments.Text(
            "--name", "NAME", "The name of the backup. Default: the table's name followed by the time in UTC.");
        return action.Bind(
            new("create", "Back up a table as of now, and wait until the backup is available.")
            {
                _table, name, action.NoWait, action.Json,
            },
            async (parsed, session, token) =>
            {
                string table = parsed.GetRequiredValue(_table);
                string suffix = FormattableString.Invariant($"-{context.Time.GetUtcNow():yyyyMMdd'T'HHmmss'Z'}");
                string usual = table[..Math.Min(table.Length, Limits.TableNameLengthMax - suffix.Length)] + suffix;
                action.Connector.AnnounceWrites();
                Job job = await session.BeginBackupAsync(table, parsed.GetValue(name) ?? usual, token);
                job = await action.FollowAsync(parsed, session, job, token);
                return action.PrintJob(
                    parsed, session, job,
                    $"Backup {job.Backup.Name} ({job.Id.Name}) has the {job.Items:N0} items of {table} as of "
                    + $"{JobView.Time(JobView.TimeMs(job))}.");
            });
    }

    private Command List()
    {
        BackupAction action = new(context);
        Argument<string?> table = new("TABLE")
        {
            Description = "List only the backups of tables with this name.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> lost = Arguments.Flag(
            "--lost", "List the tables and backups that other clusters, such as a lost one, have in the archive.");
        return action.Bind(
            new("list", "List the backups, oldest first.") { table, lost, action.Json },
            async (parsed, session, token) =>
            {
                string? name = parsed.GetValue(table);
                if (parsed.GetValue(lost))
                {
                    return await ListLostAsync(action, parsed, session, name, token);
                }

                Job[] backups = [.. (await session.Admin.ListJobsAsync(JobKind.Backup, name, token))
                    .Where(static job => job.IsActive || job.Phase == JobPhase.Completed)];
                if (backups.Length == 0)
                {
                    context.Errors.WriteLine("There are no backups. Create one with `dyna backup create TABLE`, or "
                        + "add --lost for those of other clusters.");
                }

                BackupVerdicts verdicts = new(await session.Admin.ListJobsAsync(JobKind.Verify, name, token));
                return action.Print(
                    parsed,
                    BackupView.ArrayOf(
                        backups.Select(job => JobView.Json(job, session.ArnOf(job), verdicts.FindDamage(job)))),
                    BackupView.List(backups).Concat(BackupView.Damage(backups, verdicts)));
            });
    }

    private async Task<int> ListLostAsync(
        BackupAction action, ParseResult parsed, BackupSession session, string? table, CancellationToken token)
    {
        LostCluster[] clusters = [.. (await session.Admin.ListLostClustersAsync(token)).Select(one => new LostCluster
        {
            Timeline = one.Timeline,
            Region = one.Region,
            WrittenAtMs = one.WrittenAtMs,
            Problems = { one.Problems },
            Tables = { one.Tables.Where(lost => table is null || lost.Table.Name == table) },
            Backups = { one.Backups.Where(job => table is null || job.Table.Name == table) },
        })];
        if (clusters.Length == 0)
        {
            context.Errors.WriteLine("The archive has no other cluster. Start a new cluster with the lost one's "
                + "--archive, or copy the lost cluster's directory from there into this archive.");
        }

        return action.Print(
            parsed, BackupView.ArrayOf(clusters.Select(BackupView.LostJson)), clusters.SelectMany(BackupView.Lost));
    }

    private Command Show()
    {
        BackupAction action = new(context);
        return action.Bind(
            new("show", "Show a backup's contents and progress, or why it failed.") { _backup, action.Json },
            async (parsed, session, token) =>
            {
                Job job = await session.FindBackupAsync(parsed.GetRequiredValue(_backup), null, token);
                string arn = session.ArnOf(job);
                string? damage = new BackupVerdicts(
                    await session.Admin.ListJobsAsync(JobKind.Verify, job.Table.Name, token)).FindDamage(job);
                return action.Print(
                    parsed, JobView.Json(job, arn, damage), BackupView.Show(job, arn, context.Time, damage));
            });
    }

    private Command Delete()
    {
        BackupAction action = new(context, isDestructive: true);
        return action.Bind(
            new(
                "delete",
                "Delete a backup. The system backup of a deleted table is cancelled if it is not complete yet.")
            {
                _backup, action.Yes,
            },
            async (parsed, session, token) =>
            {
                Job job = await session.FindBackupAsync(parsed.GetRequiredValue(_backup), null, token);
                if (job is { IsActive: true, Backup.IsSystem: true })
                {
                    return await CancelAsync(action, parsed, session, job, token);
                }

                if (job.Phase != JobPhase.Completed)
                {
                    throw new CliException(job.IsActive
                        ? $"The backup is still being created. To stop it, run `dyna backup cancel {job.Id.Name}`."
                        : "The backup is already deleted.");
                }

                if (await action.ConfirmAsync(
                    parsed, $"This permanently deletes backup {job.Backup.Name} of {job.Table.Name}.", token)
                    is { } declined)
                {
                    return declined;
                }

                action.Connector.AnnounceWrites();
                await session.Client.DeleteBackupAsync(session.ArnOf(job), token);
                return action.Print($"Deleted backup {job.Backup.Name} ({job.Id.Name})." + (job.Backup.Full is { } full
                    ? $" The files of the full backup {full.Name} are deleted within two hours after the last backup "
                        + "that needs them. `dyna backup show` tells what a backup needs."
                    : ""));
            });
    }

    private Command Protect()
    {
        BackupAction action = new(context, isDestructive: true);
        Option<int?> days = Arguments.Number(
            "--days", "N",
            $"The recovery period in days. Default: the current period, or else {Limits.RecoveryPeriodDaysMax}.",
            1, Limits.RecoveryPeriodDaysMax);
        Option<bool> off = Arguments.Flag("--off", "Disable point-in-time recovery and discard the table's history.");
        Command command = new("protect", "Enable point-in-time recovery for a table, change its period, or disable it.")
        {
            _table, days, off, action.Yes,
        };
        Arguments.Require(command, has => !(has(days) && has(off)), "--days cannot be combined with --off.");
        return action.Bind(command, async (parsed, session, token) =>
        {
            string table = parsed.GetRequiredValue(_table);
            int current = (await session.Admin.ArchiveStatusAsync(token)).Tables
                .FirstOrDefault(one => one.TableName == table)?.RecoveryPeriodDays ?? 0;
            int period = parsed.GetValue(off)
                ? 0
                : parsed.GetValue(days) ?? (current > 0 ? current : Limits.RecoveryPeriodDaysMax);
            string history = period == 0 ? "" : $" that is older than {period} d";
            if (period < current
                && await action.ConfirmAsync(parsed, $"This discards the history of {table}{history}.", token)
                    is { } declined)
            {
                return declined;
            }

            action.Connector.AnnounceWrites();
            await session.Client.UpdateContinuousBackupsAsync(table, period > 0, period > 0 ? period : null, token);
            if (period == 0)
            {
                return action.Print($"Point-in-time recovery of {table} is disabled.");
            }

            ArchiveStatusResponse status = await session.Admin.ArchiveStatusAsync(token);
            IncrementalSchedules.Check(context, IncrementalSchedules.Find(status, table), period, isRequested: false);
            return status.Problem.Length > 0 && status.Tables.Any(one => one.TableName == table && one.Window is null)
                ? throw new CliException($"Point-in-time recovery of {table} has not started. {status.Problem}")
                : action.Print($"Point-in-time recovery of {table} is enabled with a period of {period} d. "
                    + "`dyna backup status` shows the restorable times.");
        });
    }

    private Command Schedule()
    {
        BackupAction action = new(context, isDestructive: true);
        Option<TimeSpan?> every = Arguments.Time(
            "--every", "s", "The interval between backups, such as 6h or 1d.", Limits.BackupIntervalMin,
            Limits.BackupIntervalMax);
        Option<int?> keep = Arguments.Number(
            "--keep", "N", "The number of scheduled backups to keep. Older ones are deleted.",
            1, Limits.ScheduledBackupsKeptMax);
        Option<bool> off = Arguments.Flag("--off", "Remove the schedule and keep its backups.");
        Option<bool> incremental = Arguments.Flag("--incremental", IncrementalSchedules.Description);
        Command command = new("schedule", "Let the cluster back up a table regularly.")
        {
            _table, every, keep, incremental, off,
        };
        Arguments.Require(
            command, has => !(has(incremental) && has(off)), "--incremental cannot be combined with --off.");
        Arguments.Require(
            command, has => has(every) == has(keep) && has(every) != has(off),
            "Specify either both --every and --keep, or --off.");
        return action.Bind(command, async (parsed, session, token) =>
        {
            string table = parsed.GetRequiredValue(_table);
            BackupSchedule? schedule = parsed.GetValue(every) is { } interval
                ? new() { IntervalMs = (long)interval.TotalMilliseconds, Keep = parsed.GetValue(keep) ?? 0 }
                : null;
            if (schedule is not null && parsed.GetValue(incremental))
            {
                ArchiveStatusResponse status = await session.Admin.ArchiveStatusAsync(token);
                int days = status.Tables.FirstOrDefault(one => one.TableName == table)?.RecoveryPeriodDays ?? 0;
                schedule.IsIncremental = true;
                IncrementalSchedules.Check(context, schedule, days, isRequested: true);
            }
            else if (schedule is not null)
            {
                await IncrementalSchedules.WarnIfDroppedAsync(context, session.Admin, table, token);
            }

            action.Connector.AnnounceWrites();
            await session.Admin.SetBackupScheduleAsync(table, schedule, token);
            return action.Print(schedule is null
                ? $"{table} has no backup schedule."
                : $"{table} is backed up {BackupView.Schedule(schedule)}.");
        });
    }

    private Command Status()
    {
        BackupAction action = new(context);
        Option<bool> check = Arguments.Flag(
            "--check",
            $"Exit with {BackupHealth.Unhealthy} if a node cannot use the archive, a file is missing, a job is "
            + "delayed, a schedule is overdue, or a table is not protected as it is configured.");
        return action.Bind(
            new("status", "Show the archive, the protected tables, the running jobs and the jobs that failed.")
            {
                action.Json, check,
            },
            async (parsed, session, token) =>
            {
                ArchiveStatusResponse status = await (parsed.GetValue(check)
                    ? session.Admin.CheckArchiveAsync(token)
                    : session.Admin.ArchiveStatusAsync(token));
                IReadOnlyList<Job>[] jobs = status.Timeline.Length == 0 ? [] : await Task.WhenAll(
                    Enum.GetValues<JobKind>().Except([JobKind.Unspecified, JobKind.BulkPut])
                        .Select(kind => session.Admin.ListJobsAsync(kind, null, token)));
                Job[] failed = [.. jobs.SelectMany(static kind => kind)
                    .Where(static job => job.FailureMessage.Length > 0).OrderBy(static job => job.Id.CreatedAtMs)];
                DeletedHistory[] histories =
                [
                    .. DeletedHistory.Of(
                        jobs.SelectMany(static kind => kind), context.Time.GetUtcNow().ToUnixTimeMilliseconds()),
                ];
                JsonObject json = BackupView.StatusJson(status, failed);
                json["deletedTables"] = BackupView.ArrayOf(histories.Select(BackupView.HistoryJson));
                action.Print(
                    parsed, json,
                    BackupView.Status(status, failed, context.Time).Concat(BackupView.Deleted(histories)));
                List<string> problems =
                    parsed.GetValue(check) ? BackupHealth.Problems(status, jobs.SelectMany(static kind => kind)) : [];
                problems.ForEach(problem => context.Errors.WriteLine(Terminal.Plain($"dyna: {problem}")));
                return problems.Count == 0 ? CliExitCodes.Done : BackupHealth.Unhealthy;
            });
    }

    private Command ReplaceArchive()
    {
        BackupAction action = new(context, isDestructive: true);
        return action.Bind(
            new("replace-archive", "Create an empty archive at the nodes' --archive after the old one was lost.")
            {
                action.Yes,
            },
            async (parsed, session, token) =>
            {
                if (await action.ConfirmAsync(
                    parsed, "This gives up all earlier restore times. If a share is only unmounted, mount it.", token)
                    is { } declined)
                {
                    return declined;
                }

                action.Connector.AnnounceWrites();
                await session.Admin.ReplaceArchiveAsync(token);
                return action.Print("Created an empty archive, and point-in-time recovery restarts. The backups that "
                    + "`dyna backup list` shows have no files any more. Delete them; system backups expire instead.");
            });
    }

    private Command TakeOver()
    {
        BackupAction action = new(context, isDestructive: true);
        Argument<string> id = new("CLUSTER") { Description = "The cluster's id, from `dyna backup list --lost`." };
        return action.Bind(
            new(
                "take-over",
                "Make a lost cluster's encrypted archive files readable with this cluster's master key, so that their "
                + "own key can be retired. A restore does not need this.")
            {
                id, action.Yes,
            },
            async (parsed, session, token) =>
            {
                string cluster = parsed.GetRequiredValue(id).Split('/')[0];
                string consequence = $"This cluster's master key will decrypt the archive files of {cluster}, "
                    + "including those that it writes later. Do not do this in a restore drill.";
                if (await action.ConfirmAsync(parsed, Terminal.Plain(consequence), token) is { } declined)
                {
                    return declined;
                }

                action.Connector.AnnounceWrites();
                await session.Admin.TakeOverArchiveAsync(cluster, token);
                return action.Print($"No archive file of {cluster} needs any master key but this cluster's first.");
            });
    }

    private Command Cancel()
    {
        BackupAction action = new(context, isDestructive: true);
        Argument<string> id = new("JOB") { Description = "The job's id, from `dyna backup status`, or its ARN." };
        return action.Bind(
            new(
                "cancel",
                "Stop a running backup, restore, export, verification or rewind. A restore deletes its new table.")
            {
                id, action.Yes,
            },
            async (parsed, session, token) =>
            {
                string text = parsed.GetRequiredValue(id);
                Job job = (await session.Admin.ArchiveStatusAsync(token)).OpenJobs
                    .FirstOrDefault(one => one.IsActive && one.Id.Name == BackupNames.IdOf(text)?.Name)
                    ?? throw new CliException($"No job {text} is running. `dyna backup status` shows the jobs.");
                return await CancelAsync(action, parsed, session, job, token);
            });
    }
}
