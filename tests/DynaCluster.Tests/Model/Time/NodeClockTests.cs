using DynaCluster.Model;
using DynaCluster.Model.Time;

namespace DynaCluster.Tests.Model.Time;

public sealed class NodeClockTests
{
    private static readonly TimeSpan s_twoDays = TimeSpan.FromDays(2);

    private readonly JumpingTime _time = new();

    [Fact]
    public void A_single_server_postpones_deletions_after_a_jump_for_a_bounded_time()
    {
        GroupClock clock = new(NewClock(), static () => true);
        _time.Jump(s_twoDays);
        Assert.Equal(_time.TrueTime, clock.ExpiryTime);
        _time.Pass(Limits.DeletionDelayMax - TimeSpan.FromSeconds(1));
        Assert.Equal((_time.TrueTime, true), (clock.ExpiryTime, clock.PostponesDeletions));
        _time.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal((_time.GetUtcNow(), false), (clock.ExpiryTime, clock.PostponesDeletions));
    }

    [Fact]
    public void Without_a_delay_deletions_follow_a_jump_at_once()
    {
        GroupClock clock = GroupClock.Of(_time);
        _time.Jump(s_twoDays);
        Assert.Equal(_time.GetUtcNow(), clock.ExpiryTime);
    }

    [Fact]
    public void A_clock_that_is_set_back_deletes_nothing_by_its_earlier_time()
    {
        GroupClock clock = new(NewClock(), static () => true);
        _time.Jump(-s_twoDays);
        Assert.Equal((_time.GetUtcNow(), true), (clock.ExpiryTime, clock.PostponesDeletions));
    }

    [Fact]
    public void A_replicated_group_deletes_only_while_an_agreement_is_recent()
    {
        NodeClock node = NewClock();
        GroupClock clock = new(node, static () => false);
        Assert.Null(clock.ExpiryTime);
        node.NoteAgreement();
        _time.Pass(NodeClock.ClockAgreementDuration);
        Assert.Equal(_time.TrueTime, clock.ExpiryTime);
        _time.Pass(TimeSpan.FromSeconds(1));
        Assert.Null(clock.ExpiryTime);
    }

    [Fact]
    public void An_agreement_from_before_a_second_jump_does_not_confirm_it()
    {
        NodeClock node = NewClock();
        GroupClock clock = new(node, static () => false);
        node.NoteAgreement();
        _time.Jump(TimeSpan.FromSeconds(1));
        Assert.Equal(_time.TrueTime, clock.GetUtcNow());
        _time.Pass(Limits.ClockJumpDelay);
        _time.Jump(-s_twoDays);
        node.NoteAgreement(); // from a poll that began before the jump
        Assert.Equal((_time.TrueTime, false), (clock.GetUtcNow(), clock.IsTrusted));
    }

    [Fact]
    public void Timestamps_follow_a_jump_only_when_a_quorum_agrees()
    {
        NodeClock node = NewClock();
        GroupClock clock = new(node, static () => false);
        node.NoteAgreement();
        _time.Jump(s_twoDays);
        Assert.Equal(_time.TrueTime, clock.GetUtcNow());
        _time.Pass(2 * Limits.DeletionDelayMax);
        node.NoteDisagreement(s_twoDays);
        Assert.Equal((_time.TrueTime, null), (clock.GetUtcNow(), clock.ExpiryTime));
        node.NoteAgreement();
        Assert.Equal(_time.GetUtcNow(), clock.GetUtcNow());
    }

    [Fact]
    public void A_node_that_starts_with_a_wrong_clock_takes_the_time_of_the_others()
    {
        _time.Jump(s_twoDays);
        NodeClock node = NewClock();
        GroupClock clock = new(node, static () => false);
        node.NoteDisagreement(s_twoDays);
        Assert.Equal((_time.TrueTime, null), (clock.GetUtcNow(), clock.ExpiryTime));
    }

    private NodeClock NewClock() => new(_time, Limits.ClockOffsetMax, Limits.DeletionDelayMax) { IsCompared = true };
}
