using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Transactions;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing.Transactions;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Tests.Node.Sequencing;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Node.Transactions;

/// <summary>What docs/internals/hazards.md says of transactions over several groups.</summary>
public sealed class TransactionHazardTests
{
    private static readonly TimeSpan s_patience = 3 * Limits.TransactionPatience;

    [Fact]
    public void HazardT01_the_client_is_answered_when_every_group_shows_it() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate settling = bed.Hold(static request => request is SettleRequest { Committed: true });
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        Assert.Equal((1, 0, false), (bed["x"], bed["y"], writing.IsCompleted));
        settling.Open();
        AssertDone(await writing);
        Assert.Equal(1, bed["y"]);
    });

    [Fact]
    public void HazardT02_a_router_that_wakes_late_does_not_decide_what_was_given_up()
        => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1", patience: TimeSpan.FromSeconds(1));
        await bed.PassAsync(s_patience);
        Assert.Equal(0, bed.LocksOf("y"));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing);
        deciding.Open();
        await bed.IdleAsync();
        Assert.Equal((0, 0), (bed["x"], bed["y"]));
    });

    [Fact]
    public void HazardT03_nor_does_a_leader_that_knows_nothing_of_it() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.PassAsync(s_patience);
        await bed.LeadAnewAsync("x");
        deciding.Open();
        AssertDone(await writing); // by another try
        Assert.Equal((1, 1), (bed["x"], bed["y"]));
    });

    [Fact]
    public void HazardT05_a_repetition_that_meets_its_own_first_try_is_not_told_that_it_failed()
        => TransactionBed.Run(
        async bed =>
        {
            TransactionBed.Gate deciding = bed.Hold(IsDecision);
            Task<Outcome<TransactResponse>> first = bed.WriteAsync("x+1 y+1");
            await bed.IdleAsync();
            Assert.Equal(ApiErrors.TransactionInProgress, (await bed.WriteAsync("x+1 y+1")).Error);
            deciding.Open();
            AssertDone(await first);
            Assert.Equal(TransactVerdict.Repeated, (await bed.WriteAsync("x+1 y+1")).Value.Verdict);
            Assert.Equal((1, 1), (bed["x"], bed["y"]));
        },
        keeps: false);

    [Fact]
    public void HazardT06_nor_one_that_finds_its_work_done() => TransactionBed.Run(async bed =>
    {
        AssertDone(await bed.WriteAsync("x* y*"));
        Assert.Equal(TransactVerdict.Repeated, (await bed.WriteAsync("x* y*")).Value.Verdict);
        TransactResponse other = (await bed.WriteAsync("x* y*", "another")).Value;
        Assert.Equal(TransactVerdict.Refused, other.Verdict);
        Assert.All(other.Actions, static one => Assert.Equal("ConditionalCheckFailedException", one.Error.Type));
    });

    [Fact]
    public void HazardT08_a_read_shows_all_of_a_transaction_or_nothing() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate settling = bed.Hold(static request => request is SettleRequest { Committed: true });
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        Assert.Null(await bed.ReadAsync("x y"));
        settling.Open();
        await writing;
        Assert.Equal("1 1", await bed.ReadAsync("x y"));
    });

    [Fact]
    public void HazardT09_also_where_it_asks_one_group_only() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate settling = bed.Hold(static request => request is SettleRequest { Committed: true });
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        Assert.Null(await bed.ReadAsync("y"));
        settling.Open();
        await writing;
        Assert.Equal("1", await bed.ReadAsync("y"));
    });

    [Fact]
    public void HazardT10_an_item_that_went_and_came_back_has_changed() => TransactionBed.Run(async bed =>
    {
        TransactReadResponse missing = await bed.ReadOnceAsync("y", 0);
        Assert.False((await bed.ReadOnceAsync("y", missing.Seen)).Changed);
        await bed.WriteAloneAsync("y+1");
        await bed.WriteAloneAsync("y-");
        TransactReadResponse again = await bed.ReadOnceAsync("y", missing.Seen);
        Assert.Equal((false, true), (again.Items[0].Found, again.Changed));
    });

    [Fact]
    public void HazardT11_a_write_beside_the_read_in_the_log_is_seen_by_one_of_the_rounds()
        => TransactionBed.Run(async bed =>
    {
        Task<WriteResponse> before = bed.WriteAloneAsync("y+1");
        Task<TransactReadResponse> reading = bed.ReadOnceAsync("y", 0);
        Task<WriteResponse> behind = bed.WriteAloneAsync("y+1");
        await Task.WhenAll(before, reading, behind);
        Assert.True((await bed.ReadOnceAsync("y", (await reading).Seen)).Changed);
    });

    [Fact]
    public void HazardT14_what_follows_from_an_item_is_computed_when_it_is_written() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        SequencerBed y = bed.BedOf("y");
        TableDefinition changed = y.Definition.Clone();
        changed.Version++;
        changed.Stream = new TableStream { Id = 1, Label = "now", View = StreamView.KeysOnly };
        y.Definition = changed;
        await y.LearnTableAsync();
        deciding.Open();
        AssertDone(await writing);
        using IStorageCursor records = y.State.OpenCursor(
            ColumnFamily.Changes, default(ChangeOffset).Key(changed.Id), KeyCodec.TableEnd(changed.Id),
            reverse: false);
        Assert.True(records.MoveNext());
        Assert.Equal(changed.Version, new ChangeRecord(records.Value).SchemaVersion);
    });

    [Fact]
    public void HazardT15_what_is_decided_is_not_refused_for_want_of_room() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        SequencerBed y = bed.BedOf("y");
        y.Backlog.Add(y.Definition.Id, index: 1, 2 * Limits.IndexBacklogBytesMax);
        Assert.Equal("ProvisionedThroughputExceededException", (await bed.WriteAloneAsync("y+1")).Error.Type);
        deciding.Open();
        AssertDone(await writing);
        Assert.Equal(1, bed["y"]);
        Assert.False(((IGroupRequest)bed.Asked.OfType<SettleRequest>().Last()).NeedsRoom); // of the disk
    });

    [Fact]
    public void HazardT16_each_group_stamps_by_its_own_clock() => TransactionBed.Run(async bed =>
    {
        bed.Skew("y", TimeSpan.FromHours(1));
        AssertDone(await bed.WriteAsync("x+1 y+1"));
        await bed.WriteAloneAsync("x+1");
        DateTimeOffset highest = DateTimeOffset.FromUnixTimeMilliseconds(
            HybridTime.Milliseconds(bed.BedOf("x").State.Meta.HighestStamp));
        Assert.InRange(highest - bed.BedOf("x").Time.GetUtcNow(), -TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));
    });

    [Fact]
    public void HazardT17_a_clock_that_is_far_off_takes_the_others_along_no_more_than_clocks_may_differ()
        => TransactionBed.Run(async bed =>
    {
        bed.Skew("y", TimeSpan.FromHours(1));
        AssertDone(await bed.WriteAsync("x+1 y+1"));
        Assert.Equal(0ul, bed.Asked.OfType<SettleRequest>().Last().Time); // each group counts by its own entries
        bed.Skew("y", TimeSpan.Zero);
        bed.Skew("z", Limits.ClockOffsetMax / 2);
        AssertDone(await bed.WriteAsync("x+1 z+1", "another"));
        ulong common = bed.Asked.OfType<SettleRequest>().Last().Time;
        Assert.True(common > 0 && bed.BedOf("x").State.Meta.HighestCommittedAt >= common);
        Assert.True(bed.BedOf("z").State.Meta.HighestCommittedAt > common);
    });

    [Fact]
    public void HazardT19_places_of_locks_are_used_again() => TransactionBed.Run(async bed =>
    {
        for (int i = 0; i < 3; i++)
        {
            AssertDone(await bed.WriteAsync("x+1 y+1", $"{i}"));
            Assert.Equal(0u, bed.BedOf("y").Sequencer.Locks!.FindPlace());
        }
    });

    [Fact]
    public void Hazard18_every_entry_stops_programs_that_are_too_old() => TransactionBed.Run(async bed =>
    {
        await bed.WriteAsync("x+1 y+1");
        Assert.Equal(
            [15],
            bed.BedOf("y").Log.Entries.Where(static entry => !entry.Payload.IsEmpty)
                .Select(static entry => (int)new EntryReader(entry.Payload.Span).MinimumReader).Distinct());
        Assert.Equal(15, bed.BedOf("y").State.Meta.NeededReader);
    });

    [Fact]
    public void HazardT22_what_a_transaction_looks_at_is_not_changed_meanwhile() => TransactionBed.Run(async bed =>
    {
        await bed.WriteAsync("x+1 y+1", "before");
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y=1");
        await bed.IdleAsync();
        Assert.Equal("TransactionConflictException", (await bed.WriteAloneAsync("y+1")).Error.Type);
        Assert.Equal(1, bed.LocksOf("y"));
        Assert.Equal("1", await bed.ReadAsync("y")); // others may look
        deciding.Open();
        AssertDone(await writing);
        Assert.Null((await bed.WriteAloneAsync("y+1")).Error);
    });

    [Fact]
    public void HazardT23_a_delete_of_nothing_keeps_the_item_from_appearing() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y-");
        await bed.IdleAsync();
        Assert.Equal("TransactionConflictException", (await bed.WriteAloneAsync("y+1")).Error.Type);
        deciding.Open();
        AssertDone(await writing);
    });

    [Fact]
    public void HazardT24_locks_that_come_when_nobody_waits_for_them_go_again() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate preparing = bed.Hold(
            static request => request is TransactRequest { Step: TransactStep.Prepare });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => bed.WriteAsync("x+1 y+1", patience: TimeSpan.FromSeconds(1)));
        preparing.Open();
        await bed.IdleAsync();
        Assert.Equal(1, bed.LocksOf("y"));
        await bed.PassAsync(s_patience);
        Assert.Equal((0, 0, 0), (bed.LocksOf("y"), bed["x"], bed["y"]));
    });

    [Fact]
    public void HazardT25_who_asks_while_the_decision_is_on_its_way_waits_for_it() => TransactionBed.Run(async bed =>
    {
        bed.BedOf("x").Log.CommitsAtOnce = false;
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.PassAsync(s_patience);
        Assert.Contains(bed.Asked, static request => request is OutcomeRequest);
        Assert.Equal(1, bed.LocksOf("y"));
        bed.BedOf("x").Log.CommitsAtOnce = true;
        bed.BedOf("x").Log.Commit();
        AssertDone(await writing);
        Assert.Equal((1, 1), (bed["x"], bed["y"]));
    });

    [Fact]
    public void HazardT26_a_leader_that_may_be_deposed_gives_nothing_up() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        bed.BedOf("x").Log.Confirms = false;
        await bed.PassAsync(s_patience);
        Assert.Equal(1, bed.LocksOf("y"));
        bed.BedOf("x").Log.Confirms = true;
        await bed.LeadAnewAsync("x");
        deciding.Open();
        AssertDone(await writing);
        Assert.Equal((1, 1), (bed["x"], bed["y"]));
    });

    [Fact]
    public void HazardT27_a_clock_that_jumps_changes_no_outcome() => TransactionBed.Run(async bed =>
    {
        bed.Skew("y", TimeSpan.FromDays(1));
        TransactionBed.Gate settling = bed.Hold(static request => request is SettleRequest { Committed: true });
        _ = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        bed.Skew("x", TimeSpan.FromDays(-1));
        await bed.PassAsync(s_patience);
        Assert.Equal((1, 1, 0), (bed["x"], bed["y"], bed.LocksOf("y")));
        settling.Open();
    });

    [Fact]
    public void HazardT28_a_writer_that_was_turned_away_goes_before_new_looks() => TransactionBed.Run(async bed =>
    {
        await bed.WriteAsync("x+1 y+1", "before");
        TransactionBed.Gate deciding = bed.Hold(IsDecision);
        Task<Outcome<TransactResponse>> looking = bed.WriteAsync("x+1 y=1");
        await bed.IdleAsync();
        LockTable locks = bed.BedOf("y").Sequencer.Locks!; // it leads
        Assert.False(locks.BlocksRead(bed.StorageKeyOf("y")));
        await bed.WriteAloneAsync("y+1");
        Assert.True(locks.BlocksRead(bed.StorageKeyOf("y")));
        await bed.PassAsync(LockTable.WantedItemWait);
        Assert.False(locks.BlocksRead(bed.StorageKeyOf("y"))); // nobody has come
        deciding.Open();
        AssertDone(await looking);
    });

    [Fact]
    public void HazardT30_a_decision_whose_answer_is_lost_is_found_again() => TransactionBed.Run(async bed =>
    {
        int decisions = 0;
        bed.Hold(request => IsDecision(request) && ++decisions == 1, losesAnswer: true);
        Outcome<TransactResponse> written = await bed.WriteAsync("x+1 y+1", patience: TimeSpan.FromSeconds(20));
        Assert.Equal(TransactVerdict.Repeated, written.Value.Verdict);
        Assert.Equal((1, 1, 0), (bed["x"], bed["y"], bed.LocksOf("y")));
    });

    [Fact]
    public void HazardT31_an_entry_that_another_leader_replaced_is_no_decision() => TransactionBed.Run(async bed =>
    {
        bed.BedOf("x").Log.CommitsAtOnce = false;
        Task<Outcome<TransactResponse>> writing = bed.WriteAsync("x+1 y+1");
        await bed.IdleAsync();
        bed.BedOf("x").Log.Depose();
        bed.BedOf("x").Log.ReplaceUncommitted();
        await bed.BedOf("x").IdleAsync();
        bed.BedOf("x").Log.CommitsAtOnce = true;
        await bed.BedOf("x").LeadAsync();
        AssertDone(await writing);
        Assert.Equal((1, 1), (bed["x"], bed["y"]));
    });

    [Fact]
    public void HazardT32_while_the_deciding_group_is_away_nobody_guesses() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate settling = bed.Hold(static request => request is SettleRequest { Committed: true });
        _ = bed.WriteAsync("x+1 y+1", patience: TimeSpan.FromSeconds(1));
        await bed.IdleAsync();
        bed.Away.Add(1);
        await bed.LeadAnewAsync("y");
        await bed.PassAsync(TimeSpan.FromHours(1));
        Assert.Equal((1, 0, 1), (bed["x"], bed["y"], bed.LocksOf("y")));
        bed.Away.Clear();
        await bed.PassAsync(s_patience);
        Assert.Equal((1, 1, 0), (bed["x"], bed["y"], bed.LocksOf("y")));
        settling.Open();
    });

    [Fact]
    public void HazardT33_a_caller_who_left_has_ended_his_try() => TransactionBed.Run(async bed =>
    {
        TransactionBed.Gate preparing = bed.Hold(
            static request => request is TransactRequest { Step: TransactStep.Prepare, Target.Group: 3 });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => bed.WriteAsync("x+1 y+1 z+1", patience: TimeSpan.FromSeconds(1)));
        await bed.IdleAsync();
        Assert.Equal(0, bed.LocksOf("y"));
        preparing.Open();
        await bed.PassAsync(s_patience);
        Assert.Equal((0, 0, 0), (bed["x"], bed["y"], bed["z"]));
    });

    [Theory]
    [InlineData("x+1")]
    [InlineData("x+1 y+1")]
    public void HazardT34_a_router_that_slept_longer_than_tokens_count_does_nothing_again(string actions)
        => TransactionBed.Run(async bed =>
    {
        TransactionClient asleep = bed.NewRouter();
        await bed.WriteAsync("x-", "another", asleep);
        bool sleeps = true;
        TransactionBed.Gate sleeping = bed.Hold(
            request => sleeps && request is TransactRequest { Step: TransactStep.Decide });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => bed.WriteAsync(actions, router: asleep, patience: TimeSpan.FromSeconds(25)));
        sleeps = false;
        AssertDone(await bed.WriteAsync(actions));
        await bed.PassAsync(2 * Limits.TransactionTokenLife);
        sleeping.Open();
        await bed.PassAsync(s_patience);
        Assert.Equal(1, bed["x"]);
    });

    [Fact]
    public void HazardT35_locks_are_released_by_hand_only_while_nobody_knows_the_outcome()
        => TransactionBed.Run(async bed =>
    {
        CatalogView view = new();
        view.Advance(new CatalogSnapshot { Cluster = new ClusterDefinition(), Revision = 1, Map = TransactionBed.Map });
        TransactionAdmin desk = new(view, bed, NullLogger.Instance);
        Assert.Empty((await desk.ListAsync(CancellationToken.None)).Transactions);
        TransactionBed.Gate settling = bed.Hold(static request => request is SettleRequest { Committed: true });
        _ = bed.WriteAsync("x+1 y+1", patience: TimeSpan.FromSeconds(1));
        await bed.IdleAsync();
        HeldTransaction listed = Assert.Single((await desk.ListAsync(CancellationToken.None)).Transactions);
        Assert.Equal((2u, 1u, 1u), (listed.Group, listed.DecidingGroup, listed.Items));
        ReleaseTransactionRequest release = new() { Id = listed.Id, Operator = "somebody" };
        Assert.Contains("knows the outcome", (await desk.ReleaseAsync(release, CancellationToken.None)).Refusal);
        bed.Away.Add(1);
        Assert.Equal([1u], (await desk.ListAsync(CancellationToken.None)).SilentGroups);
        Assert.Equal([2u], (await desk.ReleaseAsync(release, CancellationToken.None)).Groups);
        Assert.Equal((1, 0, 0), (bed["x"], bed["y"], bed.LocksOf("y"))); // half of it: so it is said before
        Assert.Contains("holds locks", (await desk.ReleaseAsync(release, CancellationToken.None)).Refusal);
        settling.Open();
    });

    private static bool IsDecision(IGroupRequest request)
        => request is TransactRequest { Step: TransactStep.Decide, TryId.Length: > 0 };

    private static void AssertDone(Outcome<TransactResponse> outcome)
    {
        Assert.Null(outcome.Error);
        Assert.Contains(outcome.Value.Verdict, (TransactVerdict[])[TransactVerdict.Done, TransactVerdict.Repeated]);
    }
}
