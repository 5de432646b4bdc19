using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>What a voter promises to a leader that it confirms, and how long a vote waits for it.</summary>
public sealed class GroupLogPromiseTests
{
    private const long Term = 5;
    private const ulong Candidate = 8;

    private static readonly TimeSpan s_moment = TimeSpan.FromMilliseconds(2);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Who_confirmed_a_leader_votes_for_another_only_when_its_promise_is_over()
    {
        await using GroupLogBed bed = await FollowAsync();
        using NodeLogThread thread = new(bed.Node);
        Assert.True(bed.Log.Confirm(Term));
        await bed.Log.UpdateTermAsync(Term + 1, resetVote: true);
        await AssertOutlastsAsync(bed.Log.VoteAsync(Candidate).AsTask());
    }

    [Fact]
    public async Task Who_confirmed_a_leader_stands_for_election_only_when_its_promise_is_over()
    {
        await using GroupLogBed bed = await FollowAsync();
        using NodeLogThread thread = new(bed.Node);
        Assert.True(bed.Log.Confirm(Term));
        await AssertOutlastsAsync(bed.Log.IncrementTermAsync(GroupLogBed.Replica).AsTask());
    }

    [Fact]
    public async Task After_a_restart_what_may_have_been_promised_before_is_kept()
    {
        MemoryLogStore store = new();
        await using (await FollowAsync(store))
        {
        }

        await using GroupLogBed bed = await OpenAsync(store);
        using NodeLogThread thread = new(bed.Node);
        bed.Log.ReleasePromise(Term); // another leader may have been promised something
        await AssertOutlastsAsync(bed.Log.IncrementTermAsync(GroupLogBed.Replica).AsTask());
    }

    [Fact]
    public async Task HazardE15_A_replica_that_a_split_created_waits_for_no_earlier_promise()
    {
        MemoryLogStore store = new();
        await using (await FollowAsync(store))
        {
        }

        await using GroupLogBed bed = await OpenAsync(store);
        bed.Log.NoteFirstRun();
        Assert.Equal(Term + 1, await bed.LeadAsync());
    }

    [Fact]
    public async Task A_lone_voter_waits_for_nobody_after_a_restart()
    {
        MemoryLogStore store = new();
        Membership alone = new(GroupLogBed.Replica);
        await using (await GroupLogBed.OpenAsync(store, founding: alone, time: _time))
        {
        }

        await using GroupLogBed lone = await GroupLogBed.OpenAsync(store, founding: alone, time: _time);
        Assert.Equal(1, await lone.LeadAsync());
    }

    [Fact]
    public async Task While_a_vote_waits_only_a_leader_of_its_term_is_confirmed()
    {
        await using GroupLogBed bed = await FollowAsync();
        using NodeLogThread thread = new(bed.Node);
        Assert.True(bed.Log.Confirm(Term));
        Task voting = bed.Log.IncrementTermAsync(GroupLogBed.Replica).AsTask();
        Assert.False(bed.Log.Confirm(Term));
        Assert.True(bed.Log.Confirm(Term + 1)); // the others elected it
        await AssertOutlastsAsync(voting);
    }

    [Fact]
    public async Task A_leader_that_hands_over_releases_its_voters_for_good()
    {
        await using GroupLogBed bed = await FollowAsync();
        Assert.True(bed.Log.Confirm(Term));
        bed.Log.ReleasePromise(Term);
        Assert.True(bed.Log.Confirm(Term)); // for its last readers
        Assert.Equal(Term + 1, await bed.LeadAsync());
    }

    [Fact]
    public async Task A_leader_that_hands_over_does_not_release_from_what_a_later_one_was_promised()
    {
        await using GroupLogBed bed = await FollowAsync();
        using NodeLogThread thread = new(bed.Node);
        Assert.True(bed.Log.Confirm(Term));
        bed.Log.ReleasePromise(Term - 1);
        await AssertOutlastsAsync(bed.Log.IncrementTermAsync(GroupLogBed.Replica).AsTask());
    }

    private Task<GroupLogBed> OpenAsync(MemoryLogStore? store = null)
        => GroupLogBed.OpenAsync(store, founding: new Membership(GroupLogBed.Replica, Candidate, 9), time: _time);

    private async Task<GroupLogBed> FollowAsync(MemoryLogStore? store = null)
    {
        GroupLogBed bed = await OpenAsync(store);
        await bed.FollowAsync(Term);
        return bed;
    }

    private async Task AssertOutlastsAsync(Task voting)
    {
        _time.Advance(Limits.VotePromiseDuration - s_moment);
        Assert.False(voting.IsCompleted);
        _time.Advance(2 * s_moment);
        await voting;
    }
}
