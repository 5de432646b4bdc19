using DynaCluster.Archive.Stores;
using DynaCluster.Cli.Views;
using DynaCluster.Doctor;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Tests.Archive;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>Deleted tables, restores and the status when the archive loses files or rejects calls.</summary>
public sealed class ArchiveFaultTests
{
    /// <summary>A table keeps its first base copy.</summary>
    private static readonly NodeForms s_oneCopy = NodeForms.Real with
    {
        Backups = new() { Jobs = new BackupForms().Jobs with { SweepInterval = TimeSpan.FromHours(1) } },
    };

    [Theory]
    [InlineData("/journal/", "missing")]
    [InlineData("/journal/", "truncated")]
    [InlineData("-data-", "flipped")]
    [InlineData("/copy.json", "missing")]
    public void A_table_with_a_bad_archive_file_is_copied_again_before_it_is_dropped(string kind, string damage)
        => RecoveryBed.Run(
            async bed =>
            {
                await bed.FillAsync(1);
                await bed.ProtectAsync();
                await bed.FillAsync(2, count: 30);
                await bed.PassAsync(2);
                ArchiveDamage.Apply(bed.Archive.Files, bed.FilesWith(kind)[^1], damage);
                Assert.Equal(
                    await bed.ReadAsync(),
                    await bed.RestoreAsync(await bed.Client.WaitAsync(await bed.DeleteTableAsync())));
            },
            s_oneCopy);

    [Fact]
    public void A_dropped_table_can_be_restored_to_a_time_while_its_system_backup_is_stuck() => RecoveryBed.Run(
        async bed =>
        {
            await bed.FillAsync(1);
            await bed.ProtectAsync();
            SortedDictionary<string, string> items = await bed.ReadAsync();
            long time = bed.Cluster.World.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await bed.PassAsync(4);
            await bed.FillAsync(2);
            await bed.PassAsync(2);
            string file = bed.FilesWith("/journal/")[^1];
            bed.Archive.Called = (verb, key)
                => _ = bed.Catalog.Jobs.Any(static job => job is { Backup: not null, Phase: not JobPhase.Starting })
                    && bed.Archive.Files.Remove(file);
            await bed.DeleteTableAsync();
            await bed.Client.UntilAsync(static catalog => catalog.Jobs.Any(job => job.Delay.Contains("a time before")));
            JobsResponse begun = await bed.Service.BeginRestoreAsync(
                new() { Source = new() { TableName = RecoveryBed.Name, TimeMs = time }, TargetName = "rescued" },
                null, null, default);
            Assert.Equal("", begun.Refusal);
            JobResponse restore = new() { Job = begun.Jobs[0], Table = bed.Catalog.Find("rescued")!.Definition };
            Assert.Equal(items, await bed.Client.ReadRestoredAsync(restore));
        },
        s_oneCopy);

    [Fact]
    public void A_table_is_not_dropped_while_its_archive_files_cannot_be_checked() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1);
        await bed.ProtectAsync();
        bed.Archive.IsUnreachable = true;
        await bed.Client.ChangeAsync(
            new CatalogRequest { DeleteTable = new() { Name = RecoveryBed.Name } },
            static catalog => catalog.Jobs.Any(job => job.Delay.Contains("dyna backup cancel")));
        await bed.PassAsync(5);
        Assert.NotNull(bed.Catalog.Find(RecoveryBed.Name));
        bed.Archive.IsUnreachable = false;
        await bed.Client.UntilAsync(static catalog => catalog.Find(RecoveryBed.Name) is null);
    });

    [Fact]
    public void A_backup_that_failed_its_verification_fails_the_check_and_displaces_no_other()
        => RecoveryBed.Run(async bed =>
        {
            JobRequest Schedule(long ms, int keep) => new()
            {
                Schedule = new() { TableName = RecoveryBed.Name, Schedule = new() { IntervalMs = ms, Keep = keep } },
            };
            async Task<Job[]> ListAsync() => [.. (await bed.Client.AskAsync(
                new JobRequest { Query = new() { Id = new() { Kind = JobKind.Backup }, Limit = 9 } })).Jobs];
            await bed.FillAsync(1);
            await bed.Client.AskAsync(Schedule(60_000, keep: 5));
            await bed.PassAsync(130);
            Job[] backups = await ListAsync();
            string file = bed.FilesWith(backups[2].Directory).First(static name => name.Contains("-data-"));
            ArchiveDamage.Apply(bed.Archive.Files, file, "flipped");
            await bed.Service.BeginVerifyAsync(new() { Backup = backups[2].Id }, null, default);
            await bed.Client.UntilAsync(static catalog => catalog.Jobs.Count == 0);
            await bed.Client.AskAsync(Schedule(3_600_000, keep: 1));
            await bed.PassAsync(5);
            Assert.Equal(backups[1..].Select(static job => job.Id), (await ListAsync()).Select(static job => job.Id));
            Assert.Contains(
                "failed its verification", Assert.Single((await bed.Service.CheckAsync(default)).MissingFiles));
        });

    [Fact]
    public void A_new_timeline_does_not_drop_a_table_that_waits_for_its_system_backup() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1);
        bed.Rejects = static request => request is ItemPageRequest;
        await bed.Client.ProtectAsync(RecoveryBed.Name, days: 1);
        await bed.Client.ChangeAsync(
            new CatalogRequest { DeleteTable = new() { Name = RecoveryBed.Name } },
            static catalog => catalog.Jobs.Any(job => job.Backup is not null));
        await bed.ForkAsync();
        bed.Rejects = static _ => false;
        await bed.PassAsync(10);
        JobQuery all = new() { Id = new JobId { Kind = JobKind.Backup }, Limit = 10 };
        Assert.Equal(20, (await bed.Client.AskAsync(new JobRequest { Query = all })).Jobs[^1].Items);
    });

    [Fact]
    public void A_restore_downloads_each_journal_file_once_and_several_at_a_time() => RecoveryBed.Run(
        async bed =>
        {
            await bed.ProtectAsync();
            for (int round = 0; round < 8; round++)
            {
                await bed.FillAsync(round);
                await bed.PassAsync(1);
            }

            List<(string Key, long At)> reads = [];
            bed.Archive.Called = (verb, key)
                => reads.AddRange(verb == "GET" && key.Contains("/journal/") ? [(key, bed.Cluster.World.Now)] : []);
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
            Assert.Distinct(reads.Select(static read => read.Key));
            Assert.InRange(reads.CountBy(static read => read.At).Max(static together => together.Value), 8, 32);
        },
        s_oneCopy);

    [Fact]
    public void A_bucket_that_rejects_deletes_delays_no_job_and_is_cleaned_when_it_allows_them()
        => RecoveryBed.Run(async bed =>
        {
            Deny(bed, "DELETE", "");
            await bed.FillAsync(1);
            await bed.ProtectAsync();
            Job backup = await bed.BackUpAsync();
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(backup));
            await bed.Client.AskAsync(new JobRequest { Delete = backup.Id });
            await bed.PassAsync(25);
            Assert.DoesNotContain(bed.Catalog.Jobs, job => job.Id.Equals(backup.Id));
            Assert.Empty(await ProblemsAsync(bed));
            Assert.NotEmpty(bed.FilesWith("/backup.json"));
            bed.Archive.Called = static (_, _) => { };
            await bed.Client.UntilAsync(
                _ => bed.FilesWith("/backups/").Length + bed.FilesWith("/catalog/").Length == 3);
        });

    [Theory(Explicit = true)]
    [Trait("Suite", "backups")]
    [InlineData("PUT", "/journal/1/")]
    [InlineData("PUT", "/catalog/")]
    [InlineData("LIST", "")]
    public void The_status_names_failing_calls_for_as_long_as_they_fail(string verb, string path) => RecoveryBed.Run(
        async bed =>
        {
            await bed.ProtectAsync();
            Deny(bed, verb, path);
            await bed.PassAsync(3);
            for (int look = 0; look < 10; look++)
            {
                await bed.FillAsync(look);
                await bed.PassAsync(0.7);
                Assert.Equal("Denied.", (await bed.Service.StatusAsync(default)).Nodes[0].Problem);
            }

            Assert.NotEmpty(await ProblemsAsync(bed));
            bed.Archive.Called = static (_, _) => { };
            await bed.PassAsync(3);
            Assert.Empty(await ProblemsAsync(bed));
        },
        s_oneCopy);

    [Theory]
    [InlineData("/journal/", "", "The latest time of source")]
    [InlineData("/copies/", "-data-", "The latest time of source")]
    [InlineData("/copies/", ".json", "The latest time of source")]
    [InlineData("/backups/", "-data-", "The backup ")]
    [InlineData("/backups/", ".json", "The backup ")]
    public void The_check_finds_a_missing_file(string directory, string kind, string problem) => RecoveryBed.Run(
        async bed =>
        {
            await bed.FillAsync(1);
            await bed.ProtectAsync();
            await bed.BackUpAsync();
            string file = bed.FilesWith(directory).Last(name => name.Contains(kind));
            await bed.FillAsync(2);
            await bed.PassAsync(3);
            Assert.Empty(await ProblemsAsync(bed));
            bed.Archive.Files.Remove(file);
            Assert.StartsWith(problem, Assert.Single(await ProblemsAsync(bed)));
        },
        s_oneCopy);

    [Theory]
    [InlineData(0, false, null)]
    [InlineData(60, false, null)]
    [InlineData(59, false, "Object Lock ends after 59 days")]
    [InlineData(0, true, "is overdue")]
    public void The_check_finds_an_overdue_schedule_and_a_short_Object_Lock(int lockDays, bool isOverdue, string? text)
    {
        TableProtection table = new() { TableName = "t", NeededLockDays = 60, IsOverdue = isOverdue };
        table.Schedule = new() { FirstAtMs = 1 };

        List<string> problems = BackupHealth.Problems(new() { ObjectLockDays = lockDays, Tables = { table } }, []);

        Assert.Equal(text is null ? [] : [true], problems.Select(one => one.Contains(text!)));
    }

    private static async Task<List<string>> ProblemsAsync(RecoveryBed bed)
        => BackupHealth.Problems(await bed.Service.CheckAsync(default), []);

    private static void Deny(RecoveryBed bed, string denied, string path) => bed.Archive.Called = (verb, key)
        => _ = verb == denied && key.Contains(path) ? throw new BucketException("S3AccessDenied", "Denied.") : 0;
}
