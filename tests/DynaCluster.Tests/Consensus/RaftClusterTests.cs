using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Engine;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Tests.Consensus.Logs;
using DynaCluster.Tests.Node.Sequencing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus;

public sealed class RaftClusterTests
{
    private static readonly ElectionTiming s_timing = new(ClusterTiming.Local);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hazard04_a_node_with_an_emptied_disk_does_not_vote_as_who_it_was()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        await bed.LeaderAsync();
        await bed.KillAsync(2);
        bed.EmptyDisk(2);
        await bed.StartAsync(2, GroupLogBed.Identity with { Replica = 12 });
        using PeerReply reply = await AskAsync(bed, FrameKind.Vote, new VoteRequest(99, new LogPosition(99, 98), true));
        Assert.Equal((CallOutcome.Refused, RefusalReason.OtherReplica), (reply.Outcome, reply.Refusal));
    }

    [Fact]
    public async Task Hazard04_a_node_with_an_emptied_disk_takes_no_entries_as_who_it_was()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        await bed.LeaderAsync();
        await bed.KillAsync(2);
        bed.EmptyDisk(2);
        await bed.StartAsync(2, GroupLogBed.Identity with { Replica = 12 });
        using PeerReply reply = await AskAsync(bed, FrameKind.AppendEntries, new EntriesRequest(99, default, [], 0));
        Assert.Equal((CallOutcome.Refused, RefusalReason.OtherReplica), (reply.Outcome, reply.Refusal));
    }

    [Fact]
    public async Task Hazard04_a_vote_that_was_given_stays_given_after_a_restart()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership leadership) = await bed.LeaderAsync();
        ulong voter = bed.Running.First(r => r != leader && bed.Group(r).Log.Ballot.VotedFor == leader);
        await bed.KillAsync(voter);
        await bed.StartAsync(voter);
        Assert.Equal(new Ballot(leadership.Term, leader), bed.Group(voter).Log.Ballot);
    }

    [Fact]
    public async Task Hazard14_a_strong_read_does_not_wait_for_a_write_that_is_not_committed()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        await bed.CommitAsync("a");
        (ulong leader, Leadership leadership) = await bed.LeaderAsync();
        TaskCompletionSource disks = new(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (ulong replica in bed.Running)
        {
            bed.Store(replica).Sync = disks.Task;
        }

        LogPosition? place = bed.TryAppend(leader, leadership, "b");
        bool isConfirmed = await bed.Log(leader).ConfirmLeadershipAsync(leadership, Token);
        long committed = bed.Log(leader).CommitIndex;
        disks.SetResult();
        Assert.True(isConfirmed && committed < place?.Index);
    }

    [Fact]
    public async Task Hazard12_a_changed_membership_holds_after_all_were_killed()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(1);
        await bed.StartAsync(2);
        await bed.AddVoterAsync(2);
        await bed.KillAsync(1);
        await bed.KillAsync(2);
        await bed.StartAsync(1);
        Assert.Equal([1UL, 2UL], bed.Group(1).Members.Voters);
    }

    [Fact]
    public async Task Hazard13_a_lone_voter_killed_before_its_own_sync_of_a_new_voter_names_no_place_twice()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(1);
        long last = (await bed.CommitAsync("a")).Index;
        await bed.StartAsync(2);
        bed.Store(1).HoldSyncs();
        ValueTask<MembershipRefusal> adding = bed.Group(1).AddVoterAsync(2, Token);
        await bed.Store(2).HasAsync(GroupLogBed.Identity.Group, last + 1).WaitAsync(Token);
        await bed.KillAsync(1);
        await adding;
        await bed.StartAsync(1);
        await bed.CommitAsync("b");
        Assert.NotEqual(bed.Group(2).Log.TermAt(last + 1), bed.Group(1).Log.TermAt(last + 1));
    }

    [Fact]
    public async Task Hazard23_a_leader_of_three_whose_engine_died_gives_way()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership leadership) = await bed.LeaderAsync();
        await EndEngineAsync(bed.Group(leader));
        await bed.LostAsync(leadership);
        Assert.True((await bed.LeaderAsync(leader)).Leadership.Term > leadership.Term);
    }

    [Fact]
    public async Task Hazard23_a_follower_whose_engine_died_votes_again_after_a_while()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership _) = await bed.LeaderAsync();
        ulong follower = bed.Running.First(r => r != leader);
        await EndEngineAsync(bed.Group(follower));
        await bed.KillAsync(leader);
        await bed.CommitAsync("a"); // takes the votes of both that are left
        Assert.Equal(1, bed.Group(follower).RestartCount);
    }

    [Fact]
    public async Task Engines_restart_under_load_while_late_tasks_of_their_elections_request_votes()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership _) = await bed.LeaderAsync();
        RaftGroup follower = bed.Group(bed.Running.First(one => one != leader));
        EngineCluster engine = follower.Engine!.Cluster;
        Task writes = Task.WhenAll(Enumerable.Range(0, 100).Select(at => bed.CommitAsync($"during-{at}")));
        await Task.WhenAll(writes, EndEngineAsync(follower));
        await bed.KillAsync(leader);
        await bed.CommitAsync("after"); // takes the votes of both that are left
        Assert.NotSame(engine, follower.Engine!.Cluster);

        // The old engine has not waited for such tasks. Stopping it again and again widens the race.
        Task requests = Task.Run(
            () => Enumerable.Range(0, 20_000).ToList().ForEach(_ => engine.RequestVotes(term: 0, leader)), Token);
        while (!requests.IsCompleted)
        {
            await engine.StopAsync(Token);
        }

        await requests;
    }

    [Fact]
    public async Task Hazard02_a_restarted_engine_of_three_does_not_lead_again_in_its_old_term()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership leadership) = await bed.LeaderAsync();
        await bed.KillAsync(leader);
        await bed.StartAsync(leader);
        Assert.True((await bed.LeaderAsync()).Leadership.Term > leadership.Term);
    }

    [Fact]
    public async Task Of_two_voters_the_one_with_the_longer_log_is_elected_though_the_other_has_the_later_term()
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        await bed.PrepareAsync(1, term: 5, entries: 3);
        await bed.PrepareAsync(2, term: 9, entries: 0);
        await bed.StartAsync(1);
        await bed.StartAsync(2);
        Assert.Equal(1UL, (await bed.LeaderAsync()).Replica);
    }

    [Fact]
    public async Task A_node_that_may_not_lead_takes_no_leadership_that_it_is_given()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership _) = await bed.LeaderAsync();
        ulong barred = bed.Running.First(r => r != leader);
        bed.Barred.Add(barred);
        Assert.Equal(TransferOutcome.Failed, await bed.Log(leader).TransferLeadershipAsync(barred, Token));
    }

    [Fact]
    public async Task A_node_that_may_not_lead_leaves_the_next_term_to_another_one_for_a_while()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        (ulong leader, Leadership _) = await bed.LeaderAsync();
        ulong barred = bed.Running.First(r => r != leader);
        bed.Barred.Add(barred);
        long begin = TimeProvider.System.GetTimestamp();
        await bed.KillAsync(leader);
        ulong next = (await bed.LeaderAsync()).Replica;
        Assert.True(
            next != barred || TimeProvider.System.GetElapsedTime(begin) >= s_timing.Deference / 2,
            "it was elected at once");
    }

    [Fact]
    public async Task A_node_that_may_not_lead_does_when_nobody_else_can()
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        bed.Barred.Add(1);
        await bed.PrepareAsync(1, term: 5, entries: 3);
        await bed.PrepareAsync(2, term: 5, entries: 0);
        await bed.StartAsync(1);
        await bed.StartAsync(2);
        Assert.Equal(1UL, (await bed.LeaderAsync()).Replica);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task HazardK09_a_follower_waits_for_its_leader_until_it_disconnects_or_has_paused_too_long(
        bool disconnects)
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        FakeTimeProvider clock = new();
        bed.Clocks[2] = clock;
        await bed.PrepareAsync(2, term: 5, entries: 3); // so the third replica cannot win
        await bed.StartAsync(2);
        clock.Advance(s_timing.Election); // ends the promise of a restarted voter
        await using PeerLinks leader = ConnectAsFirstReplica(bed);
        using (PeerReply reply = await AskAsync(leader, FrameKind.Heartbeat, new Heartbeat(6, default, default, 0, 0)))
        {
            Assert.True(TermAnswer.Decode(reply.Body.Span)?.IsYes);
        }

        await bed.StartAsync(3);
        await Task.Delay(2 * s_timing.Election, TimeProvider.System, Token); // shows that no election happens
        Assert.Equal(6, bed.Group(2).Log.Term);
        if (disconnects)
        {
            leader.Directory.Remove(2);
        }
        else
        {
            clock.Advance(s_timing.PauseMax);
        }

        Assert.Equal(2UL, (await bed.LeaderAsync()).Replica);
    }

    [Fact]
    public async Task A_candidate_that_the_voter_does_not_know_of_yet_is_elected()
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(2);
        await bed.PrepareAsync(9, term: 1, entries: 1, newest: new Membership(1, 2, 9));
        await bed.StartAsync(1);
        await bed.StartAsync(9);
        Assert.Equal(9UL, (await bed.LeaderAsync()).Replica);
    }

    [Fact]
    public async Task In_turmoil_nothing_acknowledged_is_lost_and_all_states_are_equal()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        RaftClusterTurmoil turmoil = new(bed, new Random(1));
        for (int i = 0; i < 12; i++)
        {
            await turmoil.StrikeAsync();
        }

        await turmoil.EndAsync();
        Assert.Single(bed.Running.Select(r => string.Join(' ', bed.Texts(r))).Distinct());
        Assert.Subset(bed.Texts(1).ToHashSet(), turmoil.Acknowledged.ToHashSet());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public async Task A_follower_needs_a_snapshot_when_the_leaders_log_begins_behind_its_own(long start, bool needs)
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        await bed.PrepareAsync(2, term: 5, entries: 3);
        await bed.StartAsync(2);
        LogPosition place = new(start, start > 0 ? 5 : 0);
        using PeerReply reply = await AskAsync(bed, FrameKind.Heartbeat, new Heartbeat(6, place, place, 0, 0));
        Assert.Equal((CallOutcome.Answered, needs), (reply.Outcome, bed.Group(2).NeedsSnapshot));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Hazard23_a_replica_accepts_no_transfer_while_its_engine_is_replaced(bool isReplaced)
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        bed.Clocks[2] = new FakeTimeProvider(); // so the next engine does not start
        await bed.StartAsync(2);
        RaftGroup group = bed.Group(2);
        await (isReplaced ? group.Engine!.DisposeAsync() : default);

        using PeerReply reply =
            await AskAsync(bed, FrameKind.TimeoutNow, new TimeoutNow(group.Log.Term, group.Log.Last));

        Assert.Equal(!isReplaced, TermAnswer.Decode(reply.Body.Span)?.IsYes);
    }

    [Fact]
    public async Task Hazard23_an_engine_is_replaced_while_its_stopped_replicator_waits_for_the_disk()
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        Dictionary<ulong, ManualDisk> disks = [];
        foreach (ulong replica in (ulong[])[1, 2])
        {
            bed.DiskReads[replica] = disks[replica] = new ManualDisk();
            await bed.PrepareAsync(replica, term: 1, entries: 3);
            await bed.StartAsync(replica);
        }

        await bed.CommitAsync("before");
        (ulong former, Leadership ended) = await bed.LeaderAsync();
        TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        disks[former].Released = released.Task;
        Task closing = Task.CompletedTask;
        try
        {
            await bed.StartAsync(3); // it lacks entries that are only on the others' disks
            await disks[former].Reached.WaitAsync(bed.Token);
            await bed.KillAsync(3);

            bed.Group(former).Engine!.StopReplication();

            await bed.LostAsync(ended);
            Assert.True((await bed.CommitAsync("this needs the former leader")).Term > ended.Term);
            closing = bed.KillAsync(former);
            await bed.StartAsync(3);
            await bed.CommitAsync("after");
            Assert.False(closing.IsCompleted); // the log must stay open under the read
        }
        finally
        {
            released.SetResult();
            await closing;
        }
    }

    [Fact]
    public async Task Hazard23_an_engine_that_is_about_to_be_replaced_neither_resumes_nor_accepts_a_leadership()
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        bed.Barred.Add(1);
        await bed.StartAsync(1);
        await bed.StartAsync(2);
        (RaftGroup group, Leadership leadership) = (bed.Group(2), (await bed.LeaderAsync()).Leadership);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task transfer = group.TransferLeadershipAsync(3, ending.Token).AsTask();
        TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using ManualResetEventSlim replaces = new();
        await using CancellationTokenRegistration hold = leadership.Lost.Register(() =>
        {
            lost.SetResult();
            replaces.Wait(bed.Token);
        });

        group.Engine!.StopReplication();
        await lost.Task.WaitAsync(bed.Token);
        await ending.CancelAsync();
        await Record.ExceptionAsync(() => transfer);
        bool leads = group.WaitForLeadershipAsync(ending.Token).AsTask().IsCompletedSuccessfully;
        using PeerReply reply =
            await AskAsync(bed, FrameKind.TimeoutNow, new TimeoutNow(group.Log.Term, group.Log.Last));
        replaces.Set();

        Assert.Equal((false, false), (leads, TermAnswer.Decode(reply.Body.Span)?.IsYes));
    }

    [Fact]
    public async Task Hazard23_a_transfer_that_outlasts_its_engine_leaves_the_next_leadership_alone()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(1);
        (RaftGroup group, Leadership first) = (bed.Group(1), (await bed.LeaderAsync()).Leadership);
        RaftGroup.EngineActions transfer = new(group, group.Engine!);
        group.Engine!.StopReplication();
        await bed.LostAsync(first);
        Leadership next = (await bed.LeaderAsync()).Leadership;

        _ = transfer.PauseLeadershipAsync(first.Term);
        transfer.ResumeLeadership();

        Assert.NotNull(bed.TryAppend(1, next, "after"));
    }

    [Fact]
    public async Task Hazard23_a_transfer_that_outlasts_its_term_does_not_pause_the_same_engines_next_one()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(1);
        (RaftGroup group, Leadership current) = (bed.Group(1), (await bed.LeaderAsync()).Leadership);

        _ = new RaftGroup.EngineActions(group, group.Engine!).PauseLeadershipAsync(current.Term - 1);

        Assert.NotNull(bed.TryAppend(1, current, "after"));
    }

    /// <summary>Any other exception is logged as an error.</summary>
    [Fact]
    public async Task Hazard23_a_replaced_engine_cancels_what_still_reaches_it()
    {
        await using RaftClusterBed bed = RaftClusterBed.Found(3);
        await bed.StartAsync(2);
        EngineRun run = bed.Group(2).Engine!;
        await run.DisposeAsync();
        VoteRequest request = new(9, bed.Group(2).Log.Last, IsRequested: false);

        await run.Cluster.ExpireTimeoutAsync();
        foreach (ulong sender in (ulong[])[1, 99])
        {
            Func<ValueTask<TermAnswer>>[] calls =
            [
                () => run.Cluster.HearAsync(sender, 9, null), () => run.Cluster.VoteAsync(sender, request),
                () => run.Cluster.HandlePreVoteAsync(sender, request),
            ];
            await Assert.AllAsync(
                calls, static call => Assert.ThrowsAnyAsync<OperationCanceledException>(() => call().AsTask()));
        }

        // A vote that has waited for the disk may outlast the engine.
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => run.Cluster.AuditTrail.UpdateVotedForAsync(default, Token).AsTask());
    }

    /// <summary>The group may notice and replace the engine before it has stopped.</summary>
    private static async Task EndEngineAsync(RaftGroup group)
    {
        try
        {
            await group.Engine!.Cluster.StopAsync(Token); // it is started
        }
        catch (ObjectDisposedException)
        {
            // replaced
        }
    }

    private static async Task<PeerReply> AskAsync<TBody>(RaftClusterBed bed, FrameKind kind, TBody body)
        where TBody : IFrameBody
    {
        await using PeerLinks links = ConnectAsFirstReplica(bed);
        return await AskAsync(links, kind, body);
    }

    private static ValueTask<PeerReply> AskAsync<TBody>(PeerLinks links, FrameKind kind, TBody body)
        where TBody : IFrameBody
        => links.CallAsync(new(GroupLogBed.Identity.Group, 1, 2), kind, body, TimeSpan.FromSeconds(30), Token);

    private static PeerLinks ConnectAsFirstReplica(RaftClusterBed bed)
    {
        PeerLinks links = new(GroupLogBed.Identity.Cluster, node: 99, TimeProvider.System, NullLogger.Instance);
        links.Directory.Set(2, bed.AddressOf(2));
        return links;
    }
}
