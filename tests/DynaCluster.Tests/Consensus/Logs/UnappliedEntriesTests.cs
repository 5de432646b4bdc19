using DynaCluster.Consensus;

namespace DynaCluster.Tests.Consensus.Logs;

public sealed class UnappliedEntriesTests
{
    private static readonly Membership s_voters = new(GroupLogBed.Replica, 8, 9);

    [Fact]
    public async Task HazardL13_Two_followers_commit_an_entry_that_the_leader_applies_only_after_its_own_sync()
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(founding: s_voters);
        long term = await bed.LeadAsync();
        bed.Log.TryAppend(term, after: 0, [1]);
        bed.Log.Acknowledged(8, term, durable: 1, applied: 0);
        Assert.Equal(0, bed.Log.QuorumIndex);
        bed.Log.Acknowledged(9, term, durable: 1, applied: 0);
        Assert.Equal((1, 1, 0), (bed.Log.QuorumIndex, bed.Log.CommittedFor(8).Committed.Index, bed.Log.CommitIndex));
        await bed.Node.CommitOnceAsync();
        await bed.AppliedAsync(1);
    }

    [Fact]
    public async Task HazardL14_A_read_that_waits_for_a_hung_disk_ends_with_the_leadership()
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(founding: s_voters);
        using CancellationTokenSource lost = new();
        ValueTask<bool> waiting = bed.Log.TryWaitForAppliedAsync(1, lost.Token, TestContext.Current.CancellationToken);
        await lost.CancelAsync();
        Assert.False(await waiting);
    }

    [Fact]
    public async Task A_former_single_voter_applies_its_entries_from_that_time_without_an_election()
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(founding: new Membership(GroupLogBed.Replica));
        long term = await bed.LeadAsync();
        long last = await bed.AppendAsync(term, count: 3, bytes: 10);
        await bed.AppliedAsync(last);
        Assert.Equal(default, bed.Log.TryAppendMembership(term, bed.Log.Members.With(8)).Refusal);
        await bed.AppendAsync(term, count: 1, bytes: 10, after: last);
        await using GroupLogBed restarted = await GroupLogBed.OpenAsync(bed.Store);
        Assert.Equal(last, restarted.Log.CommitIndex);
        await restarted.AppliedAsync(last);
    }

    [Theory]
    [InlineData(2, 1, false, false)]
    [InlineData(2, 1, true, true)]
    [InlineData(2, 2, false, true)]
    [InlineData(2, 0, false, true)]
    [InlineData(4, 1, false, true)]
    public async Task A_follower_passes_over_entries_only_if_they_are_the_committed_ones(
        long index, long term, bool changesKey, bool waits)
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(founding: s_voters);
        await bed.FollowAsync(1);
        await bed.ReceiveAsync(1, default, GroupLogBed.Entries(1, first: 1, count: 3));
        Assert.Equal(waits, bed.Log.MayAffect(new LogPosition(index, term), _ => changesKey));
    }
}
