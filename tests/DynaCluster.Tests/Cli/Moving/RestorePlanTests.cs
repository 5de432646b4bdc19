using DynaCluster.Cli;
using DynaCluster.Cli.Moving;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Moving;

/// <summary>What `dyna backup restore` chooses from the archive.</summary>
public sealed class RestorePlanTests
{
    private const string Timeline = "c/00000000000001-00000001";

    [Fact]
    public void Recorded_tables_share_the_last_second_that_all_of_them_have()
    {
        RestorePlan plan = new(Cluster([Table(1, 1000, 9700), Table(2, 2000, 8400)]), 0, []);
        Assert.Equal([8000, 8000], plan.Steps.Select(static step => step.Source.TimeMs));
    }

    [Fact]
    public void Rounding_does_not_exclude_a_table_whose_window_began_in_the_last_second()
    {
        RestorePlan plan = new(Cluster([Table(1, 1000, 8400), Table(2, 8100, 8400)]), 0, []);
        Assert.Equal([8100, 8100], plan.Steps.Select(static step => step.Source.TimeMs));
    }

    [Theory]
    [InlineData(0, 7000)]
    [InlineData(6000, 5000)]
    public void Another_table_comes_from_its_newest_backup_up_to_the_requested_time(long requested, long expected)
    {
        RestorePlan plan = new(Cluster([Table(1)], Backup(1, 3000), Backup(1, 7000), Backup(1, 5000)), requested, []);
        Assert.Equal(expected, Assert.Single(plan.Steps).Source.Backup.CreatedAtMs);
    }

    [Fact]
    public void Deleted_tables_stay_deleted_even_if_a_new_table_has_their_name()
    {
        Job namesake = Backup(9, 3000);
        namesake.Table.Name = "table1";
        Job last = Backup(2, 4000);
        last.Backup.IsSystem = true;
        RestorePlan plan = new(Cluster([Table(1), Table(2, 1000, 5000)], namesake, last, Backup(3, 3000)), 0, []);
        Assert.Empty(plan.Steps);
        Assert.StartsWith("table1 was not restored", Assert.Single(plan.Omitted).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1500, 0)]
    [InlineData(3000, 1)]
    [InlineData(5000, 0)]
    public void A_table_that_was_deleted_after_the_requested_time_is_named(long requested, int omitted)
    {
        Job last = Backup(2, 4000);
        (last.Backup.IsSystem, last.Table.CreatedAtMs) = (true, 2000);
        RestorePlan plan = new(Cluster([Table(1, 1000, 9000)], last), requested, []);
        Assert.Equal(omitted, plan.Omitted.Count);
        Assert.All(plan.Omitted, line => Assert.Matches($"^table2 was not restored.*{last.Id.Name}", line.Reason));
    }

    [Fact]
    public void A_table_whose_first_copy_was_unfinished_is_not_said_to_have_had_no_recovery()
    {
        LostTable table = Table(1);
        table.Table.RecoveryPeriodDays = 7;
        Assert.Contains("first copy", Assert.Single(new RestorePlan(Cluster([table]), 0, []).Omitted).Reason);
    }

    [Fact]
    public void A_damaged_journal_is_not_silently_replaced_by_an_older_backup()
    {
        LostTable table = Table(1);
        table.Table.RecoveryWindow = new RecoveryWindow { CopiedAtMs = 1000 };
        RestorePlan plan = new(Cluster([table], Backup(1, 3000)), 0, []);
        Assert.Empty(plan.Steps);
        Assert.Single(plan.Damaged);
    }

    [Fact]
    public void A_second_run_keeps_the_time_of_the_first_and_rejects_another()
    {
        LostCluster cluster = Cluster([Table(1, 1000, 9000), Table(2, 1000, 9000)]);
        Job earlier = new()
        {
            Table = cluster.Tables[0].Table,
            Time = HybridTime.Of(4000),
            Source = new JobSource { Timeline = Timeline },
            Restore = new RestoreJob { TargetName = "table1" },
        };
        RestorePlan plan = new(cluster, 0, [earlier]);
        Assert.Equal([4000, 4000], plan.Steps.Select(static step => step.Source.TimeMs));
        Assert.Equal([true, false], plan.Steps.Select(step => step.IsDoneBy(earlier)));
        AssertRejected("--at 1970-01-01T00:00:04Z", () => new RestorePlan(cluster, 5000, [earlier]));
    }

    [Theory]
    [InlineData(5000, "table3 table2")]
    [InlineData(0, "")]
    public void A_deleted_table_without_a_system_backup_is_missing_at_an_earlier_time(long atMs, string missing)
    {
        LostCluster cluster = Cluster([Table(1, 1000, 9000)], Backup(2, 2000), Backup(2, 3000));
        cluster.DeletingTables.Add(Table(3).Table);
        Assert.Equal(missing, string.Join(' ', new RestorePlan(cluster, atMs, []).Omitted.Select(one => one.Table)));
    }

    [Fact]
    public void A_time_that_not_all_journals_reach_is_rejected() => AssertRejected(
        "only up to 1970-01-01T00:00:08Z",
        () => new RestorePlan(Cluster([Table(1, 1000, 9000), Table(2, 1000, 8000)]), 8500, []));

    [Fact]
    public void A_backup_is_found_by_arn_or_id_but_not_by_an_ambiguous_name()
    {
        Job[] backups = [Backup(1, 3000), Backup(1, 5000)];
        string id = backups[0].Id.Name;
        Assert.Same(backups[0], BackupNames.Find(backups, id, "list"));
        Assert.Same(backups[0], BackupNames.Find(backups, $"arn:aws:dynamodb:r:0:table/table1/backup/{id}", "list"));
        AssertRejected("2 backups are named nightly", () => BackupNames.Find(backups, "nightly", "list"));
        backups[1].Phase = JobPhase.Failed;
        Assert.Same(backups[0], BackupNames.Find(backups, "nightly", "list"));
    }

    [Fact]
    public void A_cluster_with_several_timelines_must_be_named_in_full()
    {
        LostCluster[] clusters = [Cluster([]), new() { Timeline = "c/other" }];
        Assert.Same(clusters[0], BackupNames.FindCluster(clusters[..1], "c"));
        Assert.Same(clusters[1], BackupNames.FindCluster(clusters, "c/other"));
        AssertRejected("several timelines", () => BackupNames.FindCluster(clusters, "c"));
    }

    private static void AssertRejected(string reason, Func<object> act)
        => Assert.Contains(reason, Assert.Throws<CliException>(act).Message, StringComparison.Ordinal);

    private static LostCluster Cluster(LostTable[] tables, params Job[] backups)
        => new() { Timeline = Timeline, WrittenAtMs = 9000, Tables = { tables }, Backups = { backups } };

    private static LostTable Table(uint id, long earliestMs = 0, long latestMs = 0) => new()
    {
        Table = new TableDefinition { Id = id, Name = $"table{id}" },
        EarliestMs = earliestMs,
        LatestMs = latestMs,
    };

    private static Job Backup(uint table, long timeMs) => new()
    {
        Id = new JobId { Kind = JobKind.Backup, CreatedAtMs = timeMs, Number = 1 },
        Phase = JobPhase.Completed,
        Table = Table(table).Table,
        Time = HybridTime.Of(timeMs),
        Backup = new BackupJob { Name = "nightly" },
    };
}
