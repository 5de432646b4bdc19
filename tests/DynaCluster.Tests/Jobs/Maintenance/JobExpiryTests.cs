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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_scheduled_backup_displaces_another_only_if_it_passes_its_verification(bool isDamaged)
        => RecoveryBed.Run(async bed =>
        {
            await bed.FillAsync(1);
            BackupSchedule schedule = new() { IntervalMs = TimeSpan.MillisecondsPerHour, Keep = 1 };
            await bed.Client.AskAsync(
                new JobRequest { Schedule = new() { TableName = RecoveryBed.Name, Schedule = schedule } });
            await bed.PassAsync(10);
            Job first = Assert.Single(await bed.ListAsync(JobKind.Backup));
            HashSet<string> intact = [.. bed.Archive.Files.Keys];
            bed.Sent = request =>
            {
                foreach (string key in isDamaged && request is JobRequest { Begin.Job.Id.Kind: JobKind.Verify }
                    ? bed.FilesWith("/backups/").Except(intact).Where(static key => !key.Contains(".json"))
                    : [])
                {
                    bed.Archive.Files[key] = new byte[bed.Archive.Files[key].Length];
                }
            };

            await bed.AgeAsync(TimeSpan.FromMinutes(61));
            await bed.PassAsync(20);

            IReadOnlyList<Job> kept = await bed.ListAsync(JobKind.Backup);
            Assert.Equal((isDamaged ? 2 : 1, isDamaged), (kept.Count, kept.Any(job => job.Id.Equals(first.Id))));
        });

    [Fact]
    public void A_scheduler_with_an_old_catalog_begins_no_second_backup() => RecoveryBed.Run(async bed =>
    {
        JobRequest? begin = null;
        bed.Sent = request => begin = request is JobRequest { Begin.Job.Backup: not null } one ? one.Clone() : begin;
        BackupSchedule schedule = new() { IntervalMs = TimeSpan.MillisecondsPerHour, Keep = 5 };
        await bed.Client.AskAsync(
            new JobRequest { Schedule = new() { TableName = RecoveryBed.Name, Schedule = schedule } });
        await bed.PassAsync(10);

        begin!.Begin.Job.Id = JobId.Create(JobKind.Backup, bed.Cluster.World.Time.GetUtcNow(), new Random(1));
        await bed.Client.AskAsync(begin);

        Assert.Single(await bed.ListAsync(JobKind.Backup));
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
