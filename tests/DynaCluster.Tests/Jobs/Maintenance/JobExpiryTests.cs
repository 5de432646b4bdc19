using DynaCluster.Protocol;

namespace DynaCluster.Tests.Jobs.Maintenance;

public sealed class JobExpiryTests
{
    [Fact]
    public void The_scheduled_backup_of_a_deleted_table_does_not_expire() => RecoveryBed.Run(async bed =>
    {
        BackupSchedule schedule = new() { IntervalMs = TimeSpan.MillisecondsPerHour, Keep = 1 };
        await bed.Client.AskAsync(
            new JobRequest { Schedule = new() { TableName = RecoveryBed.Name, Schedule = schedule } });
        await bed.Client.UntilAsync(catalog => bed.Table.BackupSchedule?.LastAtMs > 0 && catalog.Jobs.Count == 0);
        Job backup = (await bed.DeleteTableAsync()).Job;

        await bed.AgeAsync(TimeSpan.FromDays(100));

        Assert.Equal(backup, Assert.Single(await bed.ListAsync(JobKind.Backup)));
    });

    [Fact]
    public void The_backup_of_a_user_stays_even_if_it_has_an_expiry_time() => RecoveryBed.Run(async bed =>
    {
        List<string> violations = bed.Violations = [];
        Job job = new()
        {
            Id = JobId.Create(JobKind.Backup, bed.Cluster.World.Time.GetUtcNow(), new Random(1)),
            Table = new TableDefinition { Name = RecoveryBed.Name },
            Backup = new BackupJob { Name = "b", ExpiresAtMs = 1 },
        };
        await bed.Client.WaitAsync(await bed.Client.AskAsync(new JobRequest { Begin = new BeginJob { Job = job } }));

        await bed.Client.UntilAsync(_ => violations.Count > 0);

        Assert.Contains("never expires", Assert.Single(violations));
        Assert.Equal(JobPhase.Completed, Assert.Single(await bed.ListAsync(JobKind.Backup)).Phase);
    });
}
