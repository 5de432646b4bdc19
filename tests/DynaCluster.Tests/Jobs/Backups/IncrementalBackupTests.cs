using DynaCluster.Archive.Formats;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Tests.Archive;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>What the backups of an incremental schedule store, and when they are full ones.</summary>
public sealed class IncrementalBackupTests
{
    [Fact]
    public void After_one_percent_has_changed_a_backup_writes_at_most_three_percent_of_a_full_one() => RecoveryBed.Run(
        async bed =>
        {
            Random random = new(1);
            Task PutAsync(int key)
                => bed.PutAsync(NodeItems.Map(("pk", $"key-{key}"), ("v", random.GetHexString(1000))));
            foreach (int[] keys in Enumerable.Range(0, 1000).Chunk(50))
            {
                await Task.WhenAll(keys.Select(PutAsync));
            }

            Job full = await bed.ScheduleAsync(keep: 1);
            await Task.WhenAll(Enumerable.Range(0, 10).Select(PutAsync));
            await bed.PassAsync(3); // the journal is not part of the backup
            Dictionary<string, byte[]> written = [];
            bed.Archive.Called = (_, _) => bed.FilesWith("/backups/").Where(key => !key.Contains(full.Id.Name))
                .ToList().ForEach(key => written[key] = bed.Archive.Files[key]);

            Job next = await bed.NextAsync();

            Assert.Equal(full.Id, next.Backup.Full);
            Assert.InRange(
                written.Values.Sum(static file => file.Length), next.StoredBytes, full.StoredBytes * 3 / 100);
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(next));
        },
        IncrementBed.Forms);

    [Fact]
    public void An_unchanged_table_costs_one_manifest_and_is_not_read() => IncrementBed.Run(1, async (bed, full) =>
    {
        List<string> written = [];
        bed.Archive.Called = (verb, key) => written.AddRange(verb == "PUT" ? [key] : []);
        bed.Rejects = static request => request is ItemPageRequest;

        Job next = await bed.NextAsync();

        Assert.Equal(
            $"{next.Directory}/{Manifests.Backup}",
            Assert.Single(written, static key => !key.Contains("/journal/") && !key.Contains("/catalog/")));
        Assert.Equal((full.Items, full.Bytes, 0), (next.Items, next.Bytes, next.StoredBytes));
    });

    [Fact]
    public void Journal_files_without_its_changes_are_downloaded_once() => IncrementBed.Run(2, async (bed, _) =>
    {
        await bed.NextAsync();
        await bed.PassAsync(40);
        string[] idle = [.. bed.FilesWith("/journal/1/").TakeLast(10).SkipLast(1)];
        List<string> read = [];
        bed.Archive.Called = (verb, key) => read.AddRange(verb == "GET" && idle.Contains(key) ? [key] : []);

        Assert.True((await bed.NextAsync()).Backup.IsIncremental);
        Assert.True((await bed.NextAsync()).Backup.IsIncremental);

        Assert.Equal(idle, read.Order(StringComparer.Ordinal));
    });

    [Fact]
    public void A_backup_stores_the_union_of_the_net_changes_and_needs_only_the_full_one()
        => IncrementBed.Run(1, async (bed, full) =>
        {
            await bed.FillAsync(2, count: 2);
            await bed.PutAsync(NodeItems.Item("brief", 1));
            await bed.DeleteAsync("key-5");
            Job first = await bed.NextAsync();
            await bed.FillAsync(3, count: 1);
            await bed.DeleteAsync("brief");
            await bed.PutAsync(NodeItems.Item("new", 1));
            await bed.PutAsync(NodeItems.Item("key-9", 2));
            await bed.PutAsync(NodeItems.Item("key-9", 1));

            Job second = await bed.NextAsync();
            await bed.SweepAsync();

            ArchiveManifest manifest = await Manifests.ReadAsync(
                bed.Archive.Open(bed.Cluster.World.Time), $"{second.Directory}/{Manifests.Backup}", default);
            Assert.Equal(4, manifest.Ranges.SelectMany(static range => range.Corrections).Sum(static one => one.Items));
            Assert.Equal((full.Id, ArchiveIdentity.Format), (manifest.Backup.Full, manifest.MinimumReader));
            Assert.Empty(bed.FilesWith(first.Directory));
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(second));
        });

    [Fact]
    public void A_schedule_that_keeps_several_backups_alternates_between_two_full_ones()
        => IncrementBed.Run(2, async (bed, first) =>
        {
            List<Job> later = [];
            for (int value = 2; value < 7; value++)
            {
                await bed.PutAsync(NodeItems.Item($"key-{value}", value));
                later.Add(await bed.NextAsync());
            }

            JobId second = later[0].Id;
            Assert.Equal([second, first.Id, second, first.Id, second], later.Select(static job => job.Backup.Full));
        });

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void A_backup_is_full_once_half_of_the_items_have_changed(int changed, bool isIncremental)
        => IncrementBed.Run(1, async (bed, _) =>
        {
            await bed.FillAsync(2, count: 5);
            await bed.NextAsync();
            await bed.FillAsync(3, changed);

            Job next = await bed.NextAsync();

            Assert.Equal(isIncremental ? "" : IncrementFacts.HalfChanged, next.Backup.FullReason);
            Assert.Equal(isIncremental, bed.FilesWith($"{next.Directory}/").Length > 1);
            Assert.Equal(next.Backup.Full, (await bed.NextAsync()).Backup.Full);
        });

    [Fact]
    public void A_backup_stops_uploading_changes_at_half_of_the_tables_size() => IncrementBed.Run(1, async (bed, _) =>
    {
        await Task.WhenAll(Enumerable.Range(0, 20).Select(
            key => bed.PutAsync(NodeItems.Map(("pk", $"key-{key}"), ("v", new string('x', 2000))))));
        int files = 0;
        bed.Archive.Called = (verb, key) => files += verb == "PUT" && key.Contains("-changes-") ? 1 : 0;

        Assert.Equal(IncrementFacts.HalfChanged, (await bed.NextAsync()).Backup.FullReason);
        Assert.InRange(files, 1, 19);
    });

    [Theory]
    [InlineData(29, "")]
    [InlineData(30, "The last full backup is 30 days old.")]
    public void A_backup_is_full_after_30_days(int days, string reason) => IncrementBed.Run(1, async (bed, _) =>
    {
        await bed.AgeAsync(TimeSpan.FromDays(days));
        Assert.Equal(reason, (await bed.NextAsync()).Backup.FullReason);
    });

    [Fact]
    public void A_backup_is_full_after_the_journal_was_given_up() => IncrementBed.Run(1, async (bed, _) =>
    {
        bed.Archive.IsUnreachable = true;
        await bed.FillAsync(2, count: 3);
        await bed.PassAsync(3);
        foreach (uint group in bed.Cluster.DataGroups)
        {
            await bed.Client.AskAsync(new DiscardRequest { Group = group, Consumer = ChangeConsumer.Journal });
        }

        await bed.PassAsync(3);
        bed.Archive.IsUnreachable = false;
        await bed.Client.UntilAsync(static one => RecoveryFacts.CheckArchive(one.Recovery, one.Nodes.Values) is null);

        Assert.Contains("recovery window", (await bed.NextAsync()).Backup.FullReason);
    });

    [Theory]
    [InlineData("/journal/1/")]
    [InlineData("-changes-")]
    [InlineData("/backup.json")]
    public void A_backup_is_full_if_it_misses_a_file_of(string kind) => IncrementBed.Run(1, async (bed, _) =>
    {
        await bed.FillAsync(2, count: 3);
        await bed.NextAsync();
        await bed.FillAsync(3, count: 4);
        await bed.PassAsync(2);
        ArchiveDamage.Apply(bed.Archive.Files, bed.FilesWith(kind)[^1], "missing");

        Assert.Contains("is missing", (await bed.NextAsync()).Backup.FullReason);
    });

    [Fact]
    public void A_backup_is_full_if_an_old_file_stays_unreadable_for_an_hour() => IncrementBed.Run(1, async (bed, _) =>
    {
        await bed.FillAsync(2, count: 3);
        await bed.NextAsync();
        await bed.FillAsync(3, count: 4);
        string unreadable = bed.FilesWith("-changes-")[^1];
        bed.Archive.Gate = (verb, key) => verb == "GET" && key == unreadable
            ? Task.FromException(new IOException("Input/output error"))
            : Task.CompletedTask;

        Task<Job> next = bed.NextAsync();
        await bed.PassAsync(3);
        Assert.False(next.IsCompleted);
        await bed.RestartAsync(skewSeconds: 3600);

        Assert.Contains("Input/output error", (await next).Backup.FullReason);
    });

    [Fact]
    public void A_backup_is_full_in_a_new_timeline_and_those_of_the_old_one_stay()
        => IncrementBed.Run(2, async (bed, first) =>
        {
            await bed.NextAsync();
            Job old = await bed.NextAsync();
            await bed.ForkAsync();

            Job next = await bed.NextAsync();
            await bed.SweepAsync();

            Assert.Equal(first.Id, old.Backup.Full);
            Assert.Contains("new timeline", next.Backup.FullReason);
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(old));
        });

    [Fact]
    public void A_backup_is_full_after_recovery_was_disabled() => IncrementBed.Run(1, async (bed, _) =>
    {
        await bed.Client.ProtectAsync(RecoveryBed.Name, days: 0);
        await bed.FillAsync(2, count: 2);
        await bed.ProtectAsync();

        Assert.Contains("recovery window", (await bed.NextAsync()).Backup.FullReason);
    });

    [Fact]
    public void A_backup_is_full_after_the_clock_was_set_back() => IncrementBed.Run(1, async (bed, _) =>
    {
        await bed.RestartAsync(skewSeconds: 3600);
        await bed.FillAsync(2, count: 3);
        await bed.RestartAsync();
        await bed.PassAsync(5);

        Assert.Equal("A clock was set back.", (await bed.NextAsync()).Backup.FullReason);
    });

    [Fact]
    public void Other_backups_are_self_contained() => IncrementBed.Run(9, async (bed, _) =>
    {
        Job requested = await bed.BackUpAsync();
        await bed.Client.AskAsync(IncrementBed.Schedule(9, isIncremental: false));
        Job plain = await bed.NextAsync();
        await bed.Client.AskAsync(IncrementBed.Schedule(9));
        await bed.Client.ProtectAsync(RecoveryBed.Name, days: 0);
        Job unprotected = await bed.NextAsync();

        bed.FilesWith("/fulls/").ToList().ForEach(key => bed.Archive.Files.Remove(key));
        foreach (Job backup in (Job[])[requested, plain, unprotected])
        {
            Assert.Null(backup.Backup.Full);
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(backup));
        }
    });

    [Fact]
    public void An_interrupted_backup_resumes_and_counts_each_change_once() => RecoveryBed.Run(
        async bed =>
        {
            Task PutAsync(int key, char letter)
                => bed.PutAsync(NodeItems.Map(("pk", $"key-{key}"), ("v", new string(letter, 1000))));
            await Task.WhenAll(Enumerable.Range(0, 100).Select(key => PutAsync(key, 'a')));
            await bed.ScheduleAsync(keep: 1);
            await Task.WhenAll(Enumerable.Range(85, 40).Select(key => PutAsync(key, 'b')));
            int files = 0;
            bed.Archive.Gate = (verb, key) => verb != "PUT" || !key.Contains("-changes-") ? Task.CompletedTask
                : ++files % 5 == 0 ? throw new IOException("The upload failed.")
                : bed.PassAsync(0.2);

            Job next = await bed.NextAsync();

            Assert.True(next.Backup.IsIncremental);
            Assert.InRange(files, 20, 30);
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(next));
        },
        IncrementBed.Forms);
}
