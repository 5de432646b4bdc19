using DynaCluster.Archive.Formats;
using DynaCluster.Protocol;
using DynaCluster.Tests.Archive;
using DynaCluster.Tests.Jobs.Backups;

namespace DynaCluster.Tests.Jobs.Maintenance;

/// <summary>How the files that the backups of an incremental schedule share are verified, kept and deleted.</summary>
public sealed class FullBackupTests
{
    [Fact]
    public void The_files_of_a_deleted_full_backup_stay_until_the_last_backup_that_needs_them_is_deleted()
        => IncrementBed.Run(9, async (bed, full) =>
        {
            await bed.NextAsync();
            await bed.FillAsync(2, count: 3);
            Job dependent = await bed.NextAsync();

            await DeleteAsync(bed, full);
            Assert.DoesNotContain(await bed.ListAsync(JobKind.Backup), job => job.Id.Equals(full.Id));
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(dependent));

            await DeleteAsync(bed, dependent);
            Assert.Empty(bed.FilesWith(full.Id.Name));
        });

    [Fact]
    public void A_backup_that_is_deleted_before_a_listing_shows_it_keeps_no_files()
        => IncrementBed.Run(1, async (bed, full) =>
        {
            bed.Archive.Called = (verb, key) => bed.Archive.ListingLagMax =
                verb != "PUT" ? bed.Archive.ListingLagMax : TimeSpan.FromSeconds(key.Contains("/backups/") ? 5 : 0);
            Job backup = await bed.NextAsync();

            await DeleteAsync(bed, backup);
            await DeleteAsync(bed, full);

            Assert.Empty(bed.FilesWith(backup.Directory));
            Assert.Empty(bed.FullFilesOf(full));
        });

    [Fact]
    public void A_backup_that_is_deleted_while_the_share_is_unmounted_keeps_no_files()
        => IncrementBed.Run(1, async (bed, full) =>
        {
            bed.Archive.Called = (verb, key)
                => bed.Archive.IsUnmounted |= verb == "DELETE" && key.Contains(full.Directory);
            await DeleteAsync(bed, full);

            (bed.Archive.Called, bed.Archive.IsUnmounted) = (static (_, _) => { }, false);
            await bed.SweepAsync();

            Assert.Empty(bed.FilesWith(full.Id.Name));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_files_stay_for_a_manifest_that_the_catalog_does_not_know(bool isDamaged)
        => IncrementBed.Run(1, async (bed, _) =>
        {
            Job backup = await bed.NextAsync();
            string manifest = $"{backup.Directory}/{Manifests.Backup}";
            byte[] content = bed.Archive.Files[manifest];
            await bed.SweepAsync();
            bed.Archive.Gate = (verb, key) => key.EndsWith("/fulls", StringComparison.Ordinal)
                ? bed.Client.UntilAsync(_ => bed.Archive.Files.ContainsKey(manifest))
                : Task.CompletedTask;
            await DeleteAsync(bed, backup);

            bed.Archive.Files[manifest] = isDamaged ? content[..^9] : content;
            await bed.SweepAsync();

            bed.Archive.Files[manifest] = content;
            Assert.Equal(await bed.ReadAsync(), await bed.Client.ReadBackupAsync(backup));
        });

    [Fact]
    public void The_files_are_verified_when_they_are_new_and_then_weekly() => IncrementBed.Run(1, async (bed, full) =>
    {
        await bed.NextAsync();
        await bed.SweepAsync();
        Job first = Assert.Single(await bed.ListAsync(JobKind.Verify));
        Assert.Equal((JobPhase.Completed, full.Id, full.Items), (first.Phase, first.Source.Full, first.Items));

        await bed.AgeAsync(TimeSpan.FromDays(6.9));
        Assert.Equal(first, Assert.Single(await bed.ListAsync(JobKind.Verify)));

        await bed.AgeAsync(TimeSpan.FromDays(7.1));
        Job second = Assert.Single(await bed.ListAsync(JobKind.Verify), job => !job.Id.Equals(first.Id));
        Assert.Equal((JobPhase.Completed, full.Id), (second.Phase, second.Source.Full));
    });

    [Fact]
    public void A_failed_verification_marks_every_dependent_backup_and_the_next_one_is_full()
        => IncrementBed.Run(9, async (bed, full) =>
        {
            await bed.NextAsync();
            Job dependent = await bed.NextAsync();
            await bed.SweepAsync();
            ArchiveDamage.Apply(bed.Archive.Files, bed.FullFilesOf(full)[0], "flipped");

            await bed.AgeAsync(TimeSpan.FromDays(7.1));
            await bed.SweepAsync();

            Assert.Equal([full.Id, dependent.Id], await bed.ListDamagedAsync());
            Assert.Equal(2, bed.Node.Serving!.Jobs!.Points.DamagedBackups);
            Assert.Equal(2, (await bed.Service.CheckAsync(default)).MissingFiles.Count);
            Assert.Contains("verification", (await bed.NextAsync()).Backup.FullReason);
        });

    [Fact]
    public void The_verification_of_one_backup_marks_the_others_and_clears_them_after_a_repair()
        => IncrementBed.Run(9, async (bed, full) =>
        {
            await bed.NextAsync();
            Job dependent = await bed.NextAsync();
            await bed.SweepAsync();
            string file = bed.FullFilesOf(full)[0];
            byte[] intact = bed.Archive.Files[file];
            ArchiveDamage.Apply(bed.Archive.Files, file, "truncated");

            Assert.Contains(file, (await VerifyAsync(bed, dependent)).FailureMessage);
            await bed.SweepAsync();
            Assert.Equal([full.Id, dependent.Id], await bed.ListDamagedAsync());

            bed.Archive.Files[file] = intact;
            Assert.Equal(JobPhase.Completed, (await VerifyAsync(bed, dependent)).Phase);
            Assert.Empty(await bed.ListDamagedAsync());
        });

    [Fact]
    public void A_restore_that_finds_damage_marks_the_backups_and_makes_the_next_one_full()
        => IncrementBed.Run(1, async (bed, full) =>
        {
            await bed.SweepAsync();
            ArchiveDamage.Apply(bed.Archive.Files, bed.FullFilesOf(full)[0], "flipped");

            Assert.Equal(JobPhase.Failed, (await bed.Client.WaitAsync(await bed.BeginRestoreAsync(full))).Phase);
            await bed.SweepAsync();

            Assert.Equal([full.Id], await bed.ListDamagedAsync());
            Assert.Equal(2, (await bed.ListAsync(JobKind.Verify)).Count);
            Assert.Contains("verification", (await bed.NextAsync()).Backup.FullReason);
        });

    [Fact]
    public void Damaged_changes_mark_only_their_own_backup() => IncrementBed.Run(9, async (bed, _) =>
    {
        await bed.NextAsync();
        await bed.FillAsync(2, count: 3);
        Job dependent = await bed.NextAsync();
        ArchiveDamage.Apply(bed.Archive.Files, bed.FilesWith("-changes-")[0], "flipped");

        await VerifyAsync(bed, dependent);
        await bed.SweepAsync();

        Assert.Equal([dependent.Id], await bed.ListDamagedAsync());
    });

    [Fact]
    public void A_cancelled_verification_marks_nothing_and_is_repeated() => RecoveryBed.Run(
        async bed =>
        {
            await bed.FillAsync(1);
            TaskCompletionSource reads = new();
            bed.Archive.Gate = (verb, key)
                => verb == "GET" && key.Contains("/fulls/") && key.Contains("-data-") ? reads.Task : Task.CompletedTask;
            await bed.ScheduleAsync(keep: 1);
            static bool IsOfFull(Job job) => job is { Id.Kind: JobKind.Verify, Source.IsScheduled: false };
            Job open = (await bed.Client.UntilAsync(static one => one.Jobs.Any(IsOfFull))).Jobs.Single(IsOfFull);

            await bed.Client.AskAsync(new JobRequest { Note = new() { Id = open.Id, FailureMessage = "cancelled" } });
            Assert.Empty(await bed.ListDamagedAsync());
            reads.SetResult();
            await bed.SweepAsync();

            Assert.Equal(
                [JobPhase.Failed, JobPhase.Completed],
                (await bed.ListAsync(JobKind.Verify)).Where(IsOfFull).Select(job => job.Phase));
        },
        IncrementBed.Forms);

    [Fact]
    public void A_missing_file_fails_the_check_of_the_archive_and_a_restore_before_it_writes()
        => IncrementBed.Run(1, async (bed, full) =>
        {
            Job dependent = await bed.NextAsync();
            await bed.SweepAsync();
            string file = bed.FullFilesOf(full).Last(static key => key.Contains("-data-"));
            ArchiveDamage.Apply(bed.Archive.Files, file, "missing");
            bed.Sent = static request => Assert.IsNotType<ReplicationRequest>(request);

            Assert.Contains(file, Assert.Single((await bed.Service.CheckAsync(default)).MissingFiles));
            Assert.Contains(file, (await bed.Client.WaitAsync(await bed.BeginRestoreAsync(dependent))).FailureMessage);
        });

    private static async Task DeleteAsync(RecoveryBed bed, Job backup)
    {
        Assert.Null((await bed.Client.AskAsync(new JobRequest { Delete = backup.Id })).Error);
        await bed.SweepAsync();
    }

    private static async Task<Job> VerifyAsync(RecoveryBed bed, Job backup)
    {
        JobsResponse begun = await bed.Service.BeginVerifyAsync(new() { Backup = backup.Id }, null, default);
        return await bed.Client.WaitAsync(new JobResponse { Job = begun.Jobs[0] });
    }
}
