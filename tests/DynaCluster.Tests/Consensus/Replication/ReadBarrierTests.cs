using System.Threading.Channels;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Replication;
using DynaCluster.Tests.Consensus.Logs;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus.Replication;

public sealed class ReadBarrierTests
{
    private static readonly Membership s_three = new(GroupLogBed.Replica, 8, 9);

    private readonly Channel<(ulong Voter, long Term, TaskCompletionSource<bool> Answer)> _asked =
        Channel.CreateUnbounded<(ulong, long, TaskCompletionSource<bool>)>();
    private readonly FakeTimeProvider _time = new();
    private int _askedOfTheLast;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_majority_that_says_so_confirms()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            Task<long> confirming = barrier.ConfirmAsync();
            (await NextAsync()).Answer.SetResult(true);
            Assert.Equal(bed.Log.Term, await confirming);
        });

    [Fact]
    public async Task Without_a_majority_nothing_is_confirmed()
        => await RunAsync(s_three, async (_, barrier) =>
        {
            Task<long> confirming = barrier.ConfirmAsync();
            (await NextAsync()).Answer.SetResult(false);
            (await NextAsync()).Answer.SetResult(false);
            Assert.Equal(0, await confirming);
        });

    [Fact]
    public async Task A_lone_voter_needs_nobody()
        => await RunAsync(new Membership(GroupLogBed.Replica), async (bed, barrier)
            => Assert.Equal(bed.Log.Term, await barrier.ConfirmAsync()));

    [Fact]
    public async Task Hazard14_who_comes_during_a_round_is_not_confirmed_by_it()
        => await RunAsync(s_three, async (_, barrier) =>
        {
            Task<long> first = barrier.ConfirmAsync();
            (ulong _, long _, TaskCompletionSource<bool> answer) = await NextAsync();
            await NextAsync();
            Task<long> second = barrier.ConfirmAsync();
            answer.SetResult(true);
            await first;
            (await NextAsync()).Answer.SetResult(false);
            (await NextAsync()).Answer.SetResult(false);
            Assert.Equal(0, await second);
        });

    [Fact]
    public async Task Hazard14_all_that_come_during_a_round_share_the_next()
        => await RunAsync(s_three, async (_, barrier) =>
        {
            Task<long> first = barrier.ConfirmAsync();
            (ulong _, long _, TaskCompletionSource<bool> answer) = await NextAsync();
            await NextAsync();
            Task<long>[] others = [.. Enumerable.Range(0, 100).Select(_ => barrier.ConfirmAsync())];
            answer.SetResult(true);
            await first;
            (await NextAsync()).Answer.SetResult(true);
            await Task.WhenAll(others);
            Assert.Equal(2, barrier.RoundCount);
        });

    [Fact]
    public async Task A_term_that_ended_during_the_round_is_not_confirmed()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            Task<long> confirming = barrier.ConfirmAsync();
            (ulong _, long _, TaskCompletionSource<bool> answer) = await NextAsync();
            await bed.FollowAsync(bed.Log.Term + 1);
            answer.SetResult(true);
            Assert.Equal(0, await confirming);
        });

    [Fact]
    public async Task A_voter_that_does_not_answer_is_not_asked_without_end()
        => await RunAsync(s_three, async (_, barrier) =>
        {
            for (int i = 0; i < 2 * ReadBarrier.ConfirmationsUnansweredMax; i++)
            {
                Task<long> confirming = barrier.ConfirmAsync();
                (await NextAsync(voter: 8)).SetResult(true);
                await confirming;
            }

            Assert.Equal(ReadBarrier.ConfirmationsUnansweredMax, Volatile.Read(ref _askedOfTheLast));
        });

    [Fact]
    public async Task For_a_while_after_a_round_began_nobody_else_can_have_been_elected()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            Assert.False(barrier.HoldsLease(bed.Log.Term));
            Task<long> confirming = barrier.ConfirmAsync();
            (ulong _, long _, TaskCompletionSource<bool> answer) = await NextAsync();
            _time.Advance(ReadBarrier.ReadLeaseDuration / 4); // voters may have promised at once
            answer.SetResult(true);
            await confirming;
            Assert.True(barrier.HoldsLease(bed.Log.Term));
            Assert.False(barrier.HoldsLease(bed.Log.Term - 1));
            _time.Advance(ReadBarrier.ReadLeaseDuration * 3 / 4);
            Assert.False(barrier.HoldsLease(bed.Log.Term));
        });

    [Fact]
    public async Task A_lease_that_is_used_is_renewed_before_it_ends()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            await LeaseAsync(barrier);
            _time.Advance(ReadBarrier.ReadLeaseDuration / 2);
            Assert.True(barrier.HoldsLease(bed.Log.Term));
            (await NextAsync()).Answer.SetResult(true);
            (await NextAsync()).Answer.SetResult(true);
            _ = barrier.ConfirmAsync();
            await NextAsync(); // a third round begins when the second has ended
            _time.Advance(ReadBarrier.ReadLeaseDuration * 3 / 4);
            Assert.True(barrier.HoldsLease(bed.Log.Term));
        });

    [Fact]
    public async Task A_lease_ends_with_the_membership_whose_majority_gave_it()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            await LeaseAsync(barrier);
            await bed.AppendAsync(bed.Log.Term, 1, 10);
            bed.Log.Acknowledged(8, bed.Log.Term, durable: 1, applied: 1);
            bed.Log.Acknowledged(9, bed.Log.Term, durable: 1, applied: 1);
            await bed.AppliedAsync(1);
            Assert.Equal(
                MembershipRefusal.None, bed.Log.TryAppendMembership(bed.Log.Term, s_three.With(10)).Refusal);
            Assert.False(barrier.HoldsLease(bed.Log.Term));
        });

    [Fact]
    public async Task A_leader_that_voted_for_another_has_no_lease()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            long term = bed.Log.Term;
            await LeaseAsync(barrier);
            await bed.FollowAsync(term + 1);
            Assert.False(barrier.HoldsLease(term));
        });

    [Fact]
    public async Task Who_gave_its_lease_up_has_none_for_the_rest_of_the_term()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            await LeaseAsync(barrier);
            barrier.GiveUpLease(bed.Log.Term);
            Assert.False(barrier.HoldsLease(bed.Log.Term));
            await LeaseAsync(barrier);
            Assert.False(barrier.HoldsLease(bed.Log.Term));
        });

    [Fact]
    public async Task Hazard23_a_late_transfer_of_an_earlier_term_does_not_bring_the_lease_back()
        => await RunAsync(s_three, async (bed, barrier) =>
        {
            barrier.GiveUpLease(bed.Log.Term);
            barrier.GiveUpLease(bed.Log.Term - 1);
            await LeaseAsync(barrier);
            Assert.False(barrier.HoldsLease(bed.Log.Term));
        });

    private async Task LeaseAsync(ReadBarrier barrier)
    {
        Task<long> confirming = barrier.ConfirmAsync();
        (await NextAsync()).Answer.SetResult(true);
        (await NextAsync()).Answer.SetResult(true);
        await confirming;
    }

    private async Task RunAsync(Membership founding, Func<GroupLogBed, ReadBarrier, Task> scenario)
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync(founding: founding, time: _time);
        await bed.LeadAsync();
        await using ReadBarrier barrier = new(bed.Log, AskAsync);
        barrier.Start();
        await scenario(bed, barrier);
    }

    private async ValueTask<bool> AskAsync(ulong voter, long term, CancellationToken token)
    {
        TaskCompletionSource<bool> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (voter == 9)
        {
            Interlocked.Increment(ref _askedOfTheLast);
        }

        _asked.Writer.TryWrite((voter, term, answer));
        return await answer.Task.WaitAsync(token);
    }

    private async Task<(ulong Voter, long Term, TaskCompletionSource<bool> Answer)> NextAsync()
        => await _asked.Reader.ReadAsync(Token);

    private async Task<TaskCompletionSource<bool>> NextAsync(ulong voter)
    {
        while (true)
        {
            (ulong asked, long _, TaskCompletionSource<bool> answer) = await NextAsync();
            if (asked == voter)
            {
                return answer;
            }
        }
    }
}
