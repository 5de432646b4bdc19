using System.CommandLine;
using DynaCluster.Cli.Views;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Commands;

/// <summary>dyna backup defaults: shows or sets the protection that every new table gets.</summary>
internal static class DefaultsCommand
{
    public static Command Create(CliContext context)
    {
        const string Default = "Default: the current value, or else";
        BackupAction action = new(context, isDestructive: true);
        Option<bool> on = Arguments.Flag("--on", "Protect new tables. Each of the next five options implies this.");
        Option<int?> days = Arguments.Number(
            "--days", "N", $"The recovery period in days. {Default} 35.", 1, Limits.RecoveryPeriodDaysMax);
        Option<TimeSpan?> every = Arguments.Time(
            "--every", "s", $"The interval between backups. {Default} 1d.", Limits.BackupIntervalMin,
            Limits.BackupIntervalMax);
        Option<int?> keep = Arguments.Number(
            "--keep", "N", $"The number of scheduled backups to keep. {Default} 7.", 1, Limits.ScheduledBackupsKeptMax);
        Option<bool> incremental = Arguments.Flag("--incremental", IncrementalSchedules.Description);
        Option<bool> full = Arguments.Flag("--full", $"Make every backup self-contained. {Default} this.");
        Option<bool> off = Arguments.Flag("--off", "Do not protect new tables.");
        Option[] settings = [on, days, every, keep, incremental, full];
        Command command = new(
            "defaults",
            "Show or set the point-in-time recovery and the backup schedule of every new, restored or replicated "
            + "table. Existing tables do not change.")
        {
            on, days, every, keep, incremental, full, off,
        };
        Arguments.Require(
            command, has => !(has(off) && settings.Any(has)), "--off cannot be combined with the other settings.");
        Arguments.Require(
            command, has => !(has(incremental) && has(full)), "--incremental cannot be combined with --full.");
        return action.Bind(command, async (parsed, session, token) =>
        {
            ArchiveStatusResponse status = await session.Admin.ArchiveStatusAsync(token);
            DefaultProtection? protection = status.DefaultProtection;
            if (!new[] { off, on, incremental, full }.Any(flag => parsed.GetValue(flag))
                && (parsed.GetValue(days), parsed.GetValue(every), parsed.GetValue(keep)) is (null, null, null))
            {
                return action.Print(BackupView.Defaults(protection));
            }

            protection = parsed.GetValue(off) ? null : protection ?? DefaultProtection.Standard;
            protection?.RecoveryPeriodDays = parsed.GetValue(days) ?? protection.RecoveryPeriodDays;
            protection?.Schedule.Keep = parsed.GetValue(keep) ?? protection.Schedule.Keep;
            protection?.Schedule.IntervalMs =
                (long?)parsed.GetValue(every)?.TotalMilliseconds ?? protection.Schedule.IntervalMs;
            protection?.Schedule.IsIncremental =
                parsed.GetValue(incremental) || (protection.Schedule.IsIncremental && !parsed.GetValue(full));
            IncrementalSchedules.Check(
                context, protection?.Schedule, protection?.RecoveryPeriodDays ?? 0,
                isRequested: parsed.GetValue(incremental));
            action.Connector.AnnounceWrites();
            await session.Admin.SetDefaultProtectionAsync(protection, token);
            return action.Print(
                BackupView.Defaults(protection),
                "Existing tables are unchanged. `dyna doctor` lists unprotected ones.");
        });
    }
}
