using DynaCluster.Cli.Views;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Moving;

/// <summary>Chooses a source for each table that a lost cluster had when it was lost.</summary>
internal sealed class RestorePlan
{
    private const int SecondMs = 1000;

    /// <param name="requestedMs">0 for the latest time that the tables with point-in-time recovery share.</param>
    /// <param name="earlier">The restore jobs that created tables of this cluster which still exist.</param>
    /// <exception cref="CliException">The time cannot be restored, or differs from that of an earlier run.</exception>
    public RestorePlan(LostCluster cluster, long requestedMs, IEnumerable<Job> earlier)
    {
        if (cluster.WrittenAtMs == 0)
        {
            throw new CliException(cluster.Problems is [var problem, ..]
                ? $"The table definitions of {cluster.Timeline} cannot be read. {Terminal.Plain(problem)} "
                    + "`dyna backup list --lost` shows the backups that can be restored one by one."
                : $"The archive has no table definitions of {cluster.Timeline}. Restore its backups one by one; "
                    + "`dyna backup list --lost` shows them.");
        }

        // A system backup shows a deletion that the last catalog file may have missed.
        LostTable[] tables = [.. cluster.Tables.Where(lost => !cluster.Backups.Any(
            backup => backup.Backup.IsSystem && backup.Table.Id == lost.Table.Id))];
        TimeMs = ChooseTime(
            [.. tables.Where(static lost => lost.EarliestMs > 0)],
            requestedMs,
            [.. earlier.Where(job => job.Source.Timeline == cluster.Timeline)
                .Where(static job => job.Table.Name == job.Restore.TargetName).Select(JobView.TimeMs).Distinct()]);
        foreach (LostTable lost in tables)
        {
            Add(cluster, lost, requestedMs);
        }

        long time = requestedMs != 0 ? requestedMs : TimeMs;
        Omitted.AddRange(cluster.Backups
            .Where(job => job.Backup.IsSystem && time != 0 && job.Table.CreatedAtMs <= time
                && time < JobView.TimeMs(job))
            .Select(static job => Missing(job.Table, "was not restored: it existed at that time, but was deleted at "
                + $"{JobView.Time(JobView.TimeMs(job))}. Its system backup {job.Id.Name} has its last items.")));
        Omitted.AddRange(DeletedAtUnknownTime(cluster, requestedMs));
        if (cluster.HasNewerCatalog)
        {
            Outdated.Add(new(LeftOutKind.Missing, null, "The newest table definitions cannot be read, so tables and "
                + $"settings from after {JobView.Time(cluster.WrittenAtMs)} may be missing."));
        }
    }

    /// <summary>The time of all tables that are restored to a point in time; 0 if there are none.</summary>
    public long TimeMs { get; }

    public List<RestoreStep> Steps { get; } = [];

    /// <summary>The tables that are left out although they may be expected.</summary>
    public List<LeftOut> Omitted { get; } = [];

    /// <summary>The tables whose files for point-in-time recovery cannot be read.</summary>
    public List<LeftOut> Damaged { get; } = [];

    /// <summary>Where an older file takes the place of one that cannot be read.</summary>
    public List<LeftOut> Outdated { get; } = [];

    private static LeftOut Missing(TableDefinition table, string predicate)
        => new(LeftOutKind.Missing, table.Name, $"{table.Name} {predicate}");

    /// <summary>Only a system backup records when its table was deleted.</summary>
    private static IEnumerable<LeftOut> DeletedAtUnknownTime(LostCluster cluster, long requestedMs)
        => cluster.DeletingTables.Select(static table => (Table: table, Source: "by its name, with --at"))
            .Concat(cluster.Backups.Where(job => JobView.TimeMs(job) <= requestedMs).Reverse().Concat(cluster.Backups)
                .Select(static job => (job.Table, Source: $"from the backup {job.Id.Name}")))
            .ExceptBy(
                cluster.Tables.Select(static lost => lost.Table.Id).Concat(
                    cluster.Backups.Where(static job => job.Backup.IsSystem).Select(static job => job.Table.Id)),
                static one => one.Table.Id)
            .Where(one => requestedMs != 0 && one.Table.CreatedAtMs <= requestedMs && requestedMs < cluster.WrittenAtMs
                && !cluster.Tables.Any(now => now.Table.Name == one.Table.Name && now.Table.CreatedAtMs <= requestedMs))
            .Select(static one => Missing(
                one.Table, $"was not restored: it was deleted, possibly after that time. Restore it {one.Source}."));

    private static long ChooseTime(LostTable[] recorded, long requestedMs, long[] usedMs)
    {
        if (usedMs.Length > 1 || (usedMs is [var other] && requestedMs != 0 && requestedMs != other))
        {
            throw new CliException(
                "Tables of this cluster were already restored as of "
                + $"{string.Join(" and ", usedMs.Select(JobView.Time))}, and all tables must have one time. "
                + (usedMs.Length == 1 ? $"Continue with --at {JobView.Time(usedMs[0])}, or delete" : "Delete")
                + " those tables first.");
        }

        if (recorded.Length == 0)
        {
            return 0;
        }

        long latest = recorded.Min(static lost => lost.LatestMs);
        if (requestedMs > latest)
        {
            throw new CliException($"The archive has all tables only up to {JobView.Time(latest)}. Specify that time "
                + "or an earlier one, or omit --at.");
        }

        // Rounding down must not exclude a table whose window began within that second.
        return usedMs is [var used] ? used
            : requestedMs != 0 ? requestedMs
            : recorded.Select(static lost => lost.EarliestMs).Where(earliest => earliest <= latest)
                .Append(latest - (latest % SecondMs)).Max();
    }

    private void Add(LostCluster cluster, LostTable lost, long requestedMs)
    {
        TableDefinition table = lost.Table;
        ArchiveSelection source = new() { Timeline = cluster.Timeline };

        // Backups are matched by id, because a deleted table may have had the same name.
        Job? backup = cluster.Backups
            .Where(job => job.Table.Id == table.Id && (requestedMs == 0 || JobView.TimeMs(job) <= requestedMs))
            .MaxBy(static job => job.Time);
        string? late = lost.EarliestMs > 0
            ? $"its point-in-time recovery begins at {JobView.Time(lost.EarliestMs)}"
            : null;
        if (lost.EarliestMs > 0 && lost.EarliestMs <= TimeMs)
        {
            (source.TableName, source.TimeMs) = (table.Name, TimeMs);
            Steps.Add(new RestoreStep(table, source, $"as of {JobView.Time(TimeMs)}"));
        }
        else if (lost.EarliestMs == 0 && table.RecoveryWindow?.CopiedAtMs > 0)
        {
            Damaged.Add(new(LeftOutKind.Failed, table.Name, $"{table.Name} was not restored, because its files for "
                + "point-in-time recovery cannot be read."
                + (backup is null ? "" : $" Its newest backup is {backup.Id.Name}.")));
        }
        else if (backup is not null)
        {
            source.Backup = backup.Id;
            Outdated.AddRange(cluster.UnreadableBackups
                .Where(one => (one.Table == 0 || one.Table == table.Id) && one.Id.CreatedAtMs > backup.Id.CreatedAtMs
                    && (requestedMs == 0 || one.Id.CreatedAtMs <= requestedMs))
                .TakeLast(1)
                .Select(one => Missing(table, $"may be outdated: the later backup {one.Id.Name} cannot be read.")));
            Steps.Add(new RestoreStep(
                table,
                source,
                $"from backup {backup.Backup.Name} of {JobView.Time(JobView.TimeMs(backup))}"
                    + (late is null ? "" : $" ({late})")));
        }
        else
        {
            string reason = late ?? (table.RecoveryPeriodDays > 0
                ? "the first copy for its point-in-time recovery was unfinished"
                : "it had no point-in-time recovery");
            Omitted.Add(Missing(table, $"was not restored: {reason}"
                + $", and it has no readable backup{(requestedMs == 0 ? "" : " up to that time")}."));
        }
    }
}

/// <summary>The restore of one table of a lost cluster.</summary>
/// <param name="Table">The table's last definition, whose settings the new table gets.</param>
/// <param name="Origin">The source, as the end of a sentence.</param>
internal sealed record RestoreStep(TableDefinition Table, ArchiveSelection Source, string Origin)
{
    public bool IsDoneBy(Job job) => job.Table.Id == Table.Id && job.Restore.TargetName == Table.Name
        && (Source.Backup is { } backup
            ? job.Table.TableUuid == Table.TableUuid && job.Source.Directory.Split('/')[^1] == backup.Name
            : job.Source.Timeline == Source.Timeline && job.Time == HybridTime.Of(Source.TimeMs));
}
