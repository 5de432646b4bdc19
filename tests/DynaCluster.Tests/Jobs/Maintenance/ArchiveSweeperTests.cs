using DynaCluster.Archive.Formats;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Jobs.Maintenance;

/// <summary>What the sweep deletes when a table's recovery period has moved past its first base copy.</summary>
public sealed class ArchiveSweeperTests
{
    private const string Manifest = "/copy.json";

    [Fact]
    public void A_backup_with_an_old_id_that_begins_during_a_sweep_stays() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1, count: 3);
        await bed.BackUpAsync();
        await bed.Client.UntilAsync(static catalog => catalog.Recovery.RetentionTimeMs > 0);
        TaskCompletionSource listing = new(), manifest = new();
        (bool lists, bool finishes) = (false, false);
        bed.Archive.Gate = (verb, key) =>
        {
            bool isListing = verb == "LIST" && key.TrimEnd('/').EndsWith("/backups", StringComparison.Ordinal);
            bool isManifest = verb == "PUT" && key.EndsWith($"/{Manifests.Backup}", StringComparison.Ordinal);
            (lists, finishes) = (lists || isListing, finishes || isManifest);
            return isListing ? listing.Task : isManifest ? manifest.Task : Task.CompletedTask;
        };
        await bed.Client.UntilAsync(_ => lists);
        Job job = new()
        {
            Id = JobId.Create(JobKind.Backup, bed.Cluster.World.Time.GetUtcNow().AddDays(-1), new Random(1)),
            Table = new TableDefinition { Name = RecoveryBed.Name },
            Backup = new BackupJob { Name = "slow" },
        };
        JobResponse begun = await bed.Client.AskAsync(new JobRequest { Begin = new BeginJob { Job = job } });
        await bed.Client.UntilAsync(_ => finishes);
        string[] files = bed.FilesWith(begun.Job.Directory);

        listing.SetResult();
        await bed.PassAsync(1);

        Assert.NotEmpty(files);
        Assert.Equal(files, bed.FilesWith(begun.Job.Directory));
        manifest.SetResult();
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(await bed.Client.WaitAsync(begun)));
    });

    [Fact]
    public void The_copy_before_the_start_of_the_period_stays_and_earlier_ones_are_deleted()
        => RecoveryBed.Run(async bed =>
        {
            await bed.ProtectAsync();
            string first = Assert.Single(bed.FilesWith(Manifest));
            await CopyAgainAsync(bed, value: 1);
            await bed.FillAsync(2, count: 3);
            SortedDictionary<string, string> items = await bed.ReadAsync();
            long startMs = await NowAsync(bed);
            await CopyAgainAsync(bed, value: 3);

            await SweepAsync(bed, startMs);

            Assert.DoesNotContain(first, bed.FilesWith(Manifest));
            Assert.Equal(items, await bed.Client.ReadRestoredAsync(await BeginRestoreAsync(bed, startMs)));
        });

    [Fact]
    public void A_copy_that_leaves_the_period_stays_while_a_restore_reads_it() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1, count: 3);
        await bed.ProtectAsync();
        string first = Assert.Single(bed.FilesWith(Manifest));
        SortedDictionary<string, string> items = await bed.ReadAsync();
        long restoredMs = await NowAsync(bed);
        await CopyAgainAsync(bed, value: 2);

        // The restore cannot finish, and no base copy can begin, which would keep the files too.
        bed.Rejects = static request => request is ReplicationRequest or JobRequest { Begin: not null };
        JobResponse begun = await BeginRestoreAsync(bed, restoredMs);

        await SweepAsync(bed, await NowAsync(bed));

        Assert.Equal(begun.Job.Id, Assert.Single(bed.Catalog.Jobs).Id);
        Assert.Contains(first, bed.FilesWith(Manifest));
        bed.Rejects = static _ => false;
        Assert.Equal(items, await bed.Client.ReadRestoredAsync(begun));
    });

    private static async Task CopyAgainAsync(RecoveryBed bed, long value)
    {
        await bed.FillAsync(value, count: 3);
        long nowMs = await NowAsync(bed);
        await bed.Client.UntilAsync(catalog => bed.Table.RecoveryWindow.CopiedAtMs > nowMs && catalog.Jobs.Count == 0);
    }

    /// <summary>Holds the retention time at a point where the period of one day starts at the given time.</summary>
    private static async Task SweepAsync(RecoveryBed bed, long startMs)
    {
        Func<IGroupRequest, bool> rejects = bed.Rejects;
        bed.Rejects = request => request is JobRequest { RetentionTimeMs: > 0 } || rejects(request);
        await bed.PassAsync(0.1);
        await bed.Client.AskAsync(new JobRequest { RetentionTimeMs = startMs + TimeSpan.MillisecondsPerDay });
        await bed.PassAsync(5);
    }

    private static Task<JobResponse> BeginRestoreAsync(RecoveryBed bed, long timeMs)
        => bed.Client.BeginRestoreAsync(bed.Table, "restored", backup: null, HybridTime.Of(timeMs));

    /// <summary>A time that is later than every change so far, and earlier than the next one.</summary>
    private static async Task<long> NowAsync(RecoveryBed bed)
    {
        await bed.PassAsync(0.1);
        long nowMs = bed.Cluster.World.Time.GetUtcNow().ToUnixTimeMilliseconds();
        await bed.PassAsync(0.1);
        return nowMs;
    }
}
