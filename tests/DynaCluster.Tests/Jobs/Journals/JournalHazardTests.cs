using System.Globalization;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Journals;

/// <summary>What groups record, and how commit times and markers order it.</summary>
public sealed class JournalHazardTests
{
    [Fact]
    public void HazardR02_A_replica_serves_no_page_before_it_has_applied_the_marker() => RecoveryBed.Run(async bed =>
    {
        List<long> markers = [];
        bed.Sent = request => markers.AddRange(request is ItemPageRequest page ? [page.MarkerIndex] : []);
        await bed.BackUpAsync();
        Assert.InRange(markers.Min(), 1, long.MaxValue);
        ItemPageRequest early = new() { Group = 1, Table = bed.Table.Id, MarkerIndex = bed.Node.AppliedIndex(1) + 100 };
        IGroupAnswer answer = await bed.Node.Serving!.CallAsync(node => node.SendAsync(early, default));
        Assert.Equal(RequestFate.NotApplied, answer.Error?.Fate);
    });

    [Fact]
    public void HazardR03_A_later_leader_with_a_slow_clock_commits_above_the_resolved_time()
        => RecoveryBed.Run(async bed =>
        {
            await bed.ProtectAsync();
            ulong resolved = (await bed.MarkAsync(1)).Marker.Resolved;
            await bed.RestartAsync(skewSeconds: -20); // beyond 30 s, the next marker would set the clock back
            await bed.PutAsync(NodeItems.Item(bed.KeyIn(1), 1));
            Assert.InRange(Assert.Single(bed.ChangesOf(1)).Time, resolved, ulong.MaxValue);
        });

    [Fact]
    public void HazardR04_A_transaction_has_one_time_which_no_group_resolves_before_it_has_settled()
        => RecoveryBed.Run(async bed =>
        {
            await BeginUnsettledAsync(bed);
            ulong time = Assert.Single(bed.ChangesOf(1)).Time;
            Assert.InRange((await bed.MarkAsync(2)).Marker.Resolved, 1ul, time);
            await bed.Client.UntilAsync(_ => bed.ChangesOf(2).Length > 0);
            Assert.Equal(time, Assert.Single(bed.ChangesOf(2)).Time);
        });

    [Fact]
    public void HazardR38_A_restore_waits_for_a_transaction_that_is_settled_late() => RecoveryBed.Run(async bed =>
    {
        await BeginUnsettledAsync(bed);
        Assert.Equal(2, (await bed.RestoreAsync()).Count);
    });

    [Fact]
    public void HazardR25_A_table_is_dropped_only_after_its_decided_transactions_are_settled()
        => RecoveryBed.Run(async bed =>
        {
            await BeginUnsettledAsync(bed);
            Job backup = await bed.Client.WaitAsync(await bed.DeleteTableAsync());
            Assert.Equal(2, (await bed.RestoreAsync(backup)).Count);
        });

    [Fact]
    public void HazardR26_The_writes_of_one_entry_have_ascending_commit_times() => RecoveryBed.Run(async bed =>
    {
        await bed.ProtectAsync();
        await bed.FillAsync(1, count: 60);
        (long Index, ulong Time)[] changes = bed.ChangesOf(1);
        Assert.Contains(changes.CountBy(static change => change.Index), static entry => entry.Value > 1);
        Assert.All(changes.Zip(changes.Skip(1)), static pair => Assert.True(pair.First.Time < pair.Second.Time));
    });

    [Fact]
    public void HazardR27_A_time_between_the_parts_of_a_transaction_without_a_common_time_is_rejected()
        => RecoveryBed.Run(async bed =>
        {
            await bed.ProtectAsync();

            // Afterwards group 1 is ahead of the wall clock by less than is allowed, and group 2 by more.
            await bed.MarkAsync(2, HybridTime.Of(bed.Cluster.World.Time.GetUtcNow().AddMilliseconds(450)));
            await bed.RestartAsync(skewSeconds: -0.3);
            await bed.TransactAsync([NodeItems.Item(bed.KeyIn(1), 2), NodeItems.Item(bed.KeyIn(2), 2)]);
            ulong between = Assert.Single(bed.ChangesOf(1)).Time + 1;
            Assert.InRange(between, 1ul, bed.ChangesOf(2)[^1].Time);
            Assert.Contains((await bed.MarkAsync(1)).State.Inexact, one => one.Low < between && between <= one.High);
            await bed.PassAsync(3);
            await bed.RestoreAsync(); // archives the journal
            PointInTime point = new(bed.Catalog.Recovery.Timeline, bed.Table, between);
            Assert.Contains("nearest exact times", (await Assert.ThrowsAsync<ArchiveDamagedException>(
                () => bed.Client.ReadAsOfAsync(point))).Message);
            Assert.Single(await bed.Client.ReadAsOfAsync(point with { AllowsInexact = true }));

            Task<JobsResponse> RestoreAsync(long timeMs) => bed.Service.BeginRestoreAsync(
                new() { Source = new() { TableName = RecoveryBed.Name, TimeMs = timeMs }, TargetName = "exact" },
                null, null, default);
            string refusal = (await RestoreAsync(HybridTime.Milliseconds(between) + 1)).Refusal;
            DateTimeOffset offered =
                DateTimeOffset.Parse(refusal.Split(" and ")[1].Split(". ")[0], CultureInfo.InvariantCulture);
            Job restore = Assert.Single((await RestoreAsync(offered.ToUnixTimeMilliseconds())).Jobs);
            Assert.Equal(2, (await bed.Client.ReadRestoredAsync(new JobResponse { Job = restore })).Count);
        });

    [Fact]
    public void HazardR17_A_group_does_not_follow_a_time_that_is_too_far_ahead() => RecoveryBed.Run(async bed =>
    {
        ulong ahead = HybridTime.Of(bed.Cluster.World.Time.GetUtcNow().AddMinutes(1));
        Assert.Equal(ApiErrors.ClockTooFarAhead.Message, (await bed.MarkAsync(1, ahead)).Error?.Message);
        Assert.InRange((await bed.MarkAsync(1)).Marker.Time, 1ul, ahead - 1);
    });

    [Fact]
    public void HazardR17_A_marker_notes_the_interval_by_which_a_clock_was_set_back() => RecoveryBed.Run(async bed =>
    {
        await bed.ProtectAsync();
        ulong before = (await bed.MarkAsync(1)).Marker.Time;
        await bed.RestartAsync(skewSeconds: -60);
        Assert.Contains((await bed.MarkAsync(1)).State.Inexact, one => one.Low < before && before <= one.High);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void HazardR09_A_low_disk_rejects_writes_and_only_an_operator_gives_up_the_journal(bool isGivenUp)
        => RecoveryBed.Run(async bed =>
        {
            await bed.ProtectAsync();
            ulong since = bed.Table.RecoveryWindow.Since;
            bed.Archive.IsUnreachable = true;
            await bed.FillAsync(1);
            bed.Node.IsDiskLow = true;
            await bed.PassAsync(10);
            WriteResponse late = await bed.Client.AskAsync(NodeItems.Put(bed.Catalog, bed.Table, NodeItems.Key("k")));
            Assert.Equal(
                (ApiErrors.JournalWaits(RecoveryBed.Name).Message, true), (late.Error?.Message, KeepsChanges(bed)));

            foreach (uint group in isGivenUp ? bed.Cluster.DataGroups : [])
            {
                await bed.Client.AskAsync(new DiscardRequest { Group = group, Consumer = ChangeConsumer.Journal });
            }

            await bed.Client.UntilAsync(_ => KeepsChanges(bed) != isGivenUp);
            (bed.Archive.IsUnreachable, bed.Node.IsDiskLow) = (false, false);
            await bed.PassAsync(10);
            await bed.FillAsync(2);

            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
            Assert.Equal((since, isGivenUp), (bed.Table.RecoveryWindow.Since, bed.Table.RecoveryWindow.Gaps.Count > 0));
        });

    [Fact]
    public void HazardR16_The_last_changes_of_a_deleted_table_wait_for_the_archive() => RecoveryBed.Run(async bed =>
    {
        await bed.ProtectAsync();
        bed.Archive.IsUnreachable = true;
        await bed.FillAsync(1);
        SortedDictionary<string, string> items = await bed.ReadAsync();
        Task<JobResponse> backup = bed.DeleteTableAsync();
        await bed.PassAsync(3);
        Assert.True(KeepsChanges(bed));
        bed.Archive.IsUnreachable = false;
        Assert.Equal(items, await bed.RestoreAsync(await bed.Client.WaitAsync(await backup)));
        await bed.Client.UntilAsync(_ => !KeepsChanges(bed));
    });

    [Fact]
    public void HazardR36_A_table_is_recorded_while_anything_needs_it_and_each_start_is_a_generation()
        => RecoveryBed.Run(async bed =>
        {
            (uint, bool) Recording() => (bed.Table.Recording.Generation, bed.Table.Recording.IsActive);
            await bed.BackUpAsync();
            Assert.Equal((1u, false), Recording());
            await bed.FillAsync(1);
            await bed.ProtectAsync();
            await bed.BackUpAsync();
            Assert.Equal((2u, true), Recording());
            await bed.Client.ProtectAsync(RecoveryBed.Name, days: 0);
            await bed.FillAsync(2);
            await bed.ProtectAsync();
            Assert.Equal((3u, true), Recording());
            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
        });

    [Theory(Explicit = true)]
    [Trait("Suite", "backups")]
    [InlineData(WriteKind.Delete, 1)]
    [InlineData(WriteKind.Put, 2)]
    public void HazardR28_A_transaction_over_100_items_of_400_KB_succeeds_and_its_old_images_are_journaled(
        WriteKind kind, int groups) => RecoveryBed.Run(
        async bed =>
        {
            string[] keys = [.. Enumerable.Range(0, 100).Select(static key => $"key-{key}")];
            foreach (string key in keys)
            {
                await bed.PutAsync(NodeItems.Map(("pk", key), ("v", key.PadRight(399_000, 'x'))));
            }

            // The backup reads its pages after the transaction, so only the old images lead back to the items.
            SortedDictionary<string, string> items = await bed.ReadAsync();
            bed.Rejects = static request => request is ItemPageRequest;
            JobResponse begun = await bed.Client.BeginBackupAsync(RecoveryBed.Name);
            await bed.Client.WaitAsync(begun, JobPhase.Running);
            await bed.TransactAsync([.. keys.Select(NodeItems.Key)], kind);
            Assert.Equal(kind == WriteKind.Put ? keys.Length : 0, (await bed.ReadAsync()).Count);
            bed.Rejects = static _ => false;
            Assert.True(items.SequenceEqual(await bed.Client.ReadBackupAsync(await bed.Client.WaitAsync(begun))));
        },
        NodeForms.Real with { DataGroups = groups, Flushing = new() });

    private static bool KeepsChanges(RecoveryBed bed)
    {
        using IStorageCursor cursor = bed.Cluster.Copy(1)!.State.OpenCursor(
            ColumnFamily.Changes, default, default, reverse: false);
        return cursor.MoveNext();
    }

    /// <summary>Commits a transaction in group 1, and leaves it prepared in group 2.</summary>
    private static async Task BeginUnsettledAsync(RecoveryBed bed)
    {
        await bed.ProtectAsync();
        await bed.TransactAsync([NodeItems.Item(bed.KeyIn(1), 1), NodeItems.Item(bed.KeyIn(2), 1)], settles: false);
        Assert.Empty(bed.ChangesOf(2));
    }
}
