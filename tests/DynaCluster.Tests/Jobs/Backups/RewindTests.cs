using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Tests.Archive;
using static DynaCluster.Tests.Node.Items.NodeItems;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>Rewinds on a whole simulated node.</summary>
public sealed class RewindTests
{
    [Fact]
    public void A_rewind_restores_exactly_the_items_that_were_not_written_again() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow window = await bed.WindowAsync(async () =>
        {
            await bed.FillAsync(2, count: 4);
            await bed.FillAsync(3, count: 4);
            await Task.WhenAll(bed.DeleteAsync("key-4"), bed.DeleteAsync("key-5"), bed.PutAsync(Item("key-3", 1)));
            await bed.TransactAsync([Item("new-0", 2), Item("new-1", 2), Item("new-2", 2)]);
            await bed.DeleteAsync("new-2");
        });
        await Task.WhenAll(bed.PutAsync(Item("key-1", 9)), bed.DeleteAsync("key-2"), bed.PutAsync(Item("key-5", 9)));
        await Task.WhenAll(bed.PutAsync(Item("new-1", 9)), bed.PutAsync(Item("key-6", 9)));
        string[] preview = await bed.PreviewAsync(window);

        await bed.RewindAsync(window);

        string[] expected =
        [
            "key-0 Changed Pending", "key-1 Changed ChangedLater", "key-2 Changed ChangedLater",
            "key-4 Deleted Pending", "key-5 Deleted ChangedLater", "new-0 Created Pending",
            "new-1 Created ChangedLater",
        ];
        Assert.Equal(expected, preview);
        Assert.Equal(expected.Select(static one => one.Replace("Pending", "Restored")), await bed.PreviewAsync(window));
        IEnumerable<byte[]> items = Enumerable.Range(0, 20).Except([2])
            .Select(static key => Item($"key-{key}", key is 1 or 5 or 6 ? 9 : 1)).Append(Item("new-1", 9));
        Assert.Equal(items.Select(Convert.ToHexString).Order(), (await bed.ReadAsync()).Values.Order());
    });

    [Fact]
    public void A_rewind_that_would_undo_half_a_transaction_changes_nothing() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow window = await bed.WindowAsync(() => bed.TransactAsync([Item("key-0", 2), Item("key-1", 2)]));
        await bed.PutAsync(Item("key-1", 9));
        SortedDictionary<string, string> before = await bed.ReadAsync();
        window.AllowsPartial = false;

        Job job = await bed.WaitForRewindAsync(await bed.BeginRewindAsync(window));

        Assert.Equal((JobPhase.Failed, ApiErrors.RewindPartial.Message), (job.Phase, job.FailureMessage));
        Assert.Equal(before, await bed.ReadAsync());
    });

    [Fact]
    public void A_later_write_that_changed_nothing_keeps_its_item_and_is_in_no_restore() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow window =
            await bed.WindowAsync(() => Task.WhenAll(bed.DeleteAsync("key-0"), bed.PutAsync(Item("key-1", 2))));
        await Task.WhenAll(bed.DeleteAsync("key-0"), bed.PutAsync(Item("key-1", 2)), bed.DeleteAsync("never"));
        SortedDictionary<string, string> before = await bed.ReadAsync();

        Assert.Equal(["key-0 Deleted ChangedLater", "key-1 Changed ChangedLater"], await bed.PreviewAsync(window));
        await bed.RewindAsync(window);

        Assert.Equal(before, await bed.ReadAsync());
        Assert.Equal(before, await bed.RestoreAsync());
    });

    [Fact]
    public void A_restored_item_that_is_written_again_was_not_left_alone() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow window = await bed.WindowAsync(() => bed.PutAsync(Item("key-0", 2)));
        await bed.RewindAsync(window);
        await bed.PutAsync(Item("key-0", 9));

        Assert.Equal(["key-0 Changed Restored"], await bed.PreviewAsync(window));
    });

    [Fact]
    public void A_rewind_can_be_repeated_and_rewound_and_is_in_the_journal() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        SortedDictionary<string, string> good = await bed.ReadAsync();
        RewindWindow deploy = await bed.WindowAsync(() => bed.FillAsync(2, count: 1000));
        SortedDictionary<string, string> bad = await bed.ReadAsync();

        RewindWindow rewind = await bed.WindowAsync(() => bed.RewindAsync(deploy));
        await bed.RewindAsync(deploy);

        Assert.Equal(good, await bed.ReadAsync());
        Assert.Equal(good, await bed.RestoreAsync());
        await bed.RewindAsync(rewind);
        Assert.Equal(bad, await bed.ReadAsync());
        Assert.All(await bed.PreviewAsync(deploy), static line => Assert.EndsWith("ChangedLater", line));
    });

    [Theory]
    [InlineData("put")]
    [InlineData("the same put")]
    [InlineData("transaction")]
    [InlineData("delete")]
    public void A_write_after_the_journal_was_read_is_kept(string write) => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow window = await bed.WindowAsync(() => bed.FillAsync(2));
        JobsResponse begun = await BeginPausedAsync(bed, window);

        await (write switch
        {
            "put" => bed.PutAsync(Item("key-0", 9)),
            "the same put" => bed.PutAsync(Item("key-0", 2)),
            "transaction" => bed.TransactAsync([Item("key-0", 9), Item("other", 9)]),
            _ => bed.DeleteAsync("key-0"),
        });
        string? written = await bed.FindAsync("key-0");
        bed.Rejects = static _ => false;
        await bed.WaitForRewindAsync(begun);

        Assert.Equal(written, await bed.FindAsync("key-0"));
        Assert.Equal(Convert.ToHexString(Item("key-1", 1)), await bed.FindAsync("key-1"));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void HazardX11_A_batch_does_not_revive_an_item_that_was_deleted_meanwhile(bool isRepeated)
        => RecoveryBed.Run(async bed =>
        {
            await bed.PrepareRewindAsync();
            RewindRequest? batch = null;
            bed.Sent = request => batch = request as RewindRequest ?? batch;
            RewindWindow window = await bed.WindowAsync(() => bed.DeleteAsync("key-0"));
            JobsResponse begun = await BeginPausedAsync(bed, window);
            Assert.True(!isRepeated || (await bed.Client.AskAsync(batch!)).Restored == 1);

            await bed.DeleteAsync("key-0");
            Assert.NotEqual(0, CountTombstones(bed));
            await bed.RestartAsync();
            bed.Rejects = static _ => false;

            Assert.Equal(JobPhase.Completed, (await bed.WaitForRewindAsync(begun)).Phase);
            Assert.Equal(0, CountTombstones(bed));
            batch!.Target.SchemaVersion = bed.Table.Version;
            Assert.Equal(ApiErrors.RewindEnded.Message, (await bed.Client.AskAsync(batch)).Error?.Message);
            await bed.RewindAsync(window);
            Assert.Null(await bed.FindAsync("key-0"));
        });

    [Theory]
    [InlineData("nothing")]
    [InlineData("the same put")]
    [InlineData("delete")]
    public void HazardX17_A_part_of_a_transaction_that_was_settled_after_the_window_is_undone(string later)
        => RecoveryBed.Run(async bed =>
        {
            await bed.PrepareRewindAsync();
            (string decided, string settled) = (bed.KeyIn(1), bed.KeyIn(2));
            SortedDictionary<string, string> before = await bed.ReadAsync();
            RewindWindow window = await bed.WindowAsync(
                () => bed.TransactAsync([Item(decided, 2), Item(settled, 2)], settles: false));
            await bed.PassAsync(5);
            Assert.Equal(Convert.ToHexString(Item(settled, 2)), await bed.FindAsync(settled));
            await (later == "nothing" ? Task.CompletedTask
                : later == "delete" ? bed.DeleteAsync(settled)
                : bed.PutAsync(Item(settled, 2)));
            string? written = await bed.FindAsync(settled);

            await bed.RewindAsync(window);

            Assert.NotEqual(Convert.ToHexString(Item(decided, 2)), await bed.FindAsync(decided));
            if (later == "nothing")
            {
                Assert.Equal(before, await bed.ReadAsync());
            }
            else
            {
                Assert.Equal(written, await bed.FindAsync(settled));
            }
        });

    [Fact]
    public void HazardX17_A_put_that_was_repeated_within_the_window_is_undone() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        SortedDictionary<string, string> before = await bed.ReadAsync();

        await bed.RewindAsync(await bed.WindowAsync(async () =>
        {
            await bed.FillAsync(2);
            await bed.PassAsync(1);
            await bed.FillAsync(2);
        }));

        Assert.Equal(before, await bed.ReadAsync());
    });

    [Fact]
    public void A_locked_item_is_decided_after_its_transaction() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        (string first, string locked) = (bed.KeyIn(1), bed.KeyIn(2));
        RewindWindow window = await bed.WindowAsync(() => bed.PutAsync(Item(locked, 2)));
        JobsResponse begun = await BeginPausedAsync(bed, window);
        await bed.TransactAsync([Item(first, 9), Item(locked, 9)], settles: false);
        int batches = 0;
        (bed.Sent, bed.Rejects) = (request => batches += request is RewindRequest ? 1 : 0, static _ => false);

        await bed.WaitForRewindAsync(begun);

        Assert.InRange(batches, 2, int.MaxValue);
        Assert.Contains(locked + " Changed ChangedLater", await bed.PreviewAsync(window));
        Assert.Equal(Convert.ToHexString(Item(locked, 9)), await bed.FindAsync(locked));
    });

    [Fact]
    public void What_TTL_would_delete_or_has_deleted_is_listed() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        await bed.Client.ChangeAsync(
            new() { UpdateTtl = new() { Table = RecoveryBed.Name, Attribute = "v", Enabled = true } },
            _ => bed.Table.Ttl is not null);
        long past = (await bed.MarkTimeAsync() / 1000) - 60;
        await bed.PutAsync(Item("key-0", past));
        RewindWindow window = await bed.WindowAsync(() => Task.WhenAll(
            bed.FillAsync(2, count: 2), bed.PutAsync(Item("key-2", past))));
        await bed.DeleteAsync("key-2"); // as TTL would

        await bed.RewindAsync(window);

        Assert.Equal(
            ["key-0 Changed Expired", "key-1 Changed Restored", "key-2 Changed DeletedByTtl"],
            await bed.PreviewAsync(window));
        Assert.Equal(Convert.ToHexString(Item("key-0", 2)), await bed.FindAsync("key-0"));
    });

    [Fact]
    public void A_damaged_journal_fails_the_rewind_before_it_writes_an_item() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow window = await bed.WindowAsync(() => bed.FillAsync(2));
        await bed.PreviewAsync(window); // it makes the groups archive their journals
        string file = bed.FilesWith("/journal/").MaxBy(name => bed.Archive.Files[name].Length)!;
        ArchiveDamage.Apply(bed.Archive.Files, file, "flipped");
        SortedDictionary<string, string> items = await bed.ReadAsync();

        Job job = await bed.WaitForRewindAsync(await bed.BeginRewindAsync(window));

        Assert.Contains(file, job.FailureMessage);
        Assert.Equal(items, await bed.ReadAsync());
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rewind_ends_when_it_is_cancelled_or_the_journal_is_turned_off(bool isCancelled)
        => RecoveryBed.Run(async bed =>
        {
            await bed.PrepareRewindAsync();
            RewindWindow window = await bed.WindowAsync(() => bed.FillAsync(2));
            JobsResponse begun = await BeginPausedAsync(bed, window);
            Assert.Equal(begun.Jobs[0].Id, (await bed.BeginRewindAsync(window)).Jobs[0].Id);
            RewindWindow other = new(window) { FromMs = window.FromMs + 1 };
            Assert.Contains("Another rewind", (await bed.BeginRewindAsync(other)).Refusal);
            await bed.DeleteAsync("key-0");

            JobNote cancel = new() { Id = begun.Jobs[0].Id, FailureMessage = "Cancelled." };
            await (isCancelled
                ? (Task)bed.Client.AskAsync(new JobRequest { Note = cancel })
                : bed.Client.ProtectAsync(RecoveryBed.Name, days: 0));
            await bed.Client.UntilAsync(_ => bed.Table.Recording is { Rewind: 0, IsSettled: true });
            bed.Rejects = static _ => false;
            await bed.PassAsync(3);

            Assert.Equal(0, CountTombstones(bed));
            Assert.Equal(Convert.ToHexString(Item("key-1", 2)), await bed.FindAsync("key-1"));
        });

    [Fact]
    public void A_window_must_be_in_the_journal() => RecoveryBed.Run(async bed =>
    {
        RewindWindow early = await bed.WindowAsync(() => bed.FillAsync(2));
        Assert.Contains("has no journal", (await bed.BeginRewindAsync(early)).Refusal);
        await bed.ProtectAsync();
        RewindWindow valid = await bed.WindowAsync(() => bed.FillAsync(3));

        (RewindWindow Window, string Error)[] cases =
        [
            (early, "The journal reaches from"), (new(valid) { ToMs = long.MaxValue }, "The journal reaches from"),
            (new(valid) { ToMs = valid.FromMs }, "must be before"), (new(valid) { TableName = "other" }, "not found"),
        ];
        foreach ((RewindWindow window, string error) in cases)
        {
            Assert.Contains(error, (await bed.BeginRewindAsync(window)).Refusal);
            Assert.Contains(error, Assert.Single(await bed.PreviewAsync(window)));
        }

        Assert.Empty(await bed.ListAsync(JobKind.Rewind));
    });

    [Theory]
    [InlineData("start")]
    [InlineData("end")]
    public void HazardR27_A_window_with_an_inexact_edge_is_rejected_with_times_that_work(string edge)
        => RecoveryBed.Run(async bed =>
        {
            await bed.PrepareRewindAsync();
            SortedDictionary<string, string> before = await bed.ReadAsync();
            long inexactMs = 0;
            RewindWindow exact = await bed.WindowAsync(async () =>
            {
                // Afterwards group 1 is ahead of the wall clock by less than is allowed, and group 2 by more.
                await bed.PassAsync(1);
                await bed.MarkAsync(2, HybridTime.Of(bed.Cluster.World.Time.GetUtcNow().AddMilliseconds(450)));
                await bed.RestartAsync(skewSeconds: -0.3);
                await bed.TransactAsync([Item(bed.KeyIn(1), 2), Item(bed.KeyIn(2), 2)]);
                inexactMs = HybridTime.Milliseconds(bed.ChangesOf(1)[^1].Time) + 1;
                await bed.PassAsync(3);
            });
            await bed.PassAsync(1);
            RewindWindow With(long ms) => edge == "start" ? new(exact) { FromMs = ms } : new(exact) { ToMs = ms };

            string refusal = (await bed.BeginRewindAsync(With(inexactMs))).Refusal;

            Assert.Contains($"disagreed at the {edge} of the window", refusal);
            Assert.Equal([refusal], await bed.PreviewAsync(With(inexactMs)));
            Assert.Empty(await bed.ListAsync(JobKind.Rewind));
            string offered = refusal.Split("times, ")[1].TrimEnd('.').Split(" or ")[edge == "start" ? 0 : 1];
            await bed.RewindAsync(
                With(DateTimeOffset.Parse(offered, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds()));
            Assert.Equal(before, await bed.ReadAsync());
        });

    [Fact]
    public void A_history_has_the_latest_changes_of_one_item() => RecoveryBed.Run(async bed =>
    {
        await bed.PrepareRewindAsync();
        RewindWindow first = await bed.WindowAsync(() => bed.FillAsync(2));
        await bed.DeleteAsync("key-0");
        await bed.TransactAsync([Item("key-0", 3), Item("key-1", 4)]);
        async Task<string> ReadAsync(HistoryRequest request)
        {
            request.TableName = RecoveryBed.Name;
            request.Key = new() { Values = { ["pk"] = new() { S = "key-0" } } };
            HistoryResponse history = await bed.Node.Serving!.Jobs!.Journal.ReadHistoryAsync(request, default);
            return $"{history.Refusal}{history.Omitted}: " + string.Join(
                ' ', history.Changes.Select(static one => one.Item).Prepend(history.Before)
                    .Select(static item => item?.Values["v"].N ?? "none"));
        }

        Assert.Equal("0: 1 2 none 3", await ReadAsync(new()));
        Assert.Equal("2: none 3", await ReadAsync(new() { Limit = 1 }));
        Assert.Equal("0: 1 2", await ReadAsync(new() { ToMs = first.ToMs }));
        Assert.Equal("0: 2 none 3", await ReadAsync(new() { FromMs = first.ToMs }));
    });

    /// <summary>Starts a rewind, and returns when its first batch was lost. All later ones are lost too.</summary>
    private static async Task<JobsResponse> BeginPausedAsync(RecoveryBed bed, RewindWindow window)
    {
        int lost = 0;
        bed.Rejects = request => request is RewindRequest && ++lost > 0;
        JobsResponse begun = await bed.BeginRewindAsync(window);
        await bed.Client.UntilAsync(_ => lost > 0);
        return begun;
    }

    /// <summary>The table has no local index, so that family has only the records of tombstones.</summary>
    private static int CountTombstones(RecoveryBed bed) => bed.Cluster.DataGroups.Sum(group =>
    {
        using IStorageCursor cursor =
            bed.Cluster.Copy(group)!.State.OpenCursor(ColumnFamily.LocalIndex, [0], [255], reverse: false);
        int count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    });
}
