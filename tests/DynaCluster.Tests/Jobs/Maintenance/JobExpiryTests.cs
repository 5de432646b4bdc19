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
        await bed.Client.UntilAsync(catalog => bed.Table.BackupSchedule?.LastAtMs > 0 && !catalog.Jobs.Any());
        Job backup = (await bed.DeleteTableAsync()).Job;

        await bed.AgeAsync(TimeSpan.FromDays(100));

        Assert.Equal(backup, Assert.Single(await bed.ListAsync(JobKind.Backup)));
    });
}
