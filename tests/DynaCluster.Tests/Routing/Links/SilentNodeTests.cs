using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Routing.Links;

/// <summary>A node that says nothing though its connection stands: stopped, or cut off.</summary>
public sealed class SilentNodeTests : IAsyncDisposable
{
    private readonly CancellationTokenSource _late = new(TimeSpan.FromSeconds(20), TimeProvider.System);
    private readonly PartitionLink _link;
    private readonly SilentNode _node = new();
    private readonly FakeTimeProvider _time = new();
    private volatile bool _hasOtherLeader;

    public SilentNodeTests()
    {
        _link = new PartitionLink(
            "a:1", (_, _) => Task.FromResult(_node.Connection), new Random(1), _time, NullLogger.Instance)
        {
            HasLeaderAsync = (_, _) => Task.FromResult(_hasOtherLeader),
        };
        _link.Start();
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        _late.Dispose();
    }

    [Fact]
    public async Task It_is_given_no_further_write()
    {
        _ = await FallSilentAsync();
        WriteResponse next = await _link.AskAsync(new WriteRequest { Target = new() }, _late.Token);
        Assert.Equal(RequestFate.NotApplied, next.Error.Fate);
    }

    [Fact]
    public async Task Hazard16_A_write_that_it_was_given_waits_on()
    {
        Task<WriteResponse> writing = await FallSilentAsync();
        Assert.False(writing.IsCompleted);
    }

    [Fact]
    public async Task That_write_has_an_unknown_outcome_as_soon_as_its_group_has_another_leader()
    {
        Task<WriteResponse> writing = await FallSilentAsync();
        _hasOtherLeader = true;
        while (!writing.IsCompleted)
        {
            _time.Advance(PartitionLink.PartitionPulse);
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, _late.Token);
        }

        Assert.Equal(RequestFate.Unknown, (await writing).Error.Fate);
    }

    [Theory]
    [MemberData(nameof(GroupRequestTests.Repeatable), MemberType = typeof(GroupRequestTests))]
    public async Task What_may_be_done_twice_is_for_others_to_answer(PartitionCall.CallOneofCase kind)
    {
        Task<IGroupAnswer> asking = _link.SendAsync(GroupRequestTests.Create(kind), _late.Token).AsTask();
        await _node.NextAsync(kind, _late.Token);
        await PassSilenceAsync();
        Assert.Equal(RequestFate.NotApplied, (await asking.WaitAsync(_late.Token)).Error?.Fate);
    }

    [Fact]
    public async Task A_decision_that_it_was_given_is_marked_as_unanswered()
    {
        TransactRequest decision = new() { Step = TransactStep.Decide };
        Task<IGroupAnswer> asking = _link.SendAsync(decision, _late.Token).AsTask();
        await _node.NextAsync(PartitionCall.CallOneofCase.Transact, _late.Token);
        Assert.False(decision.WasUnanswered);
        await PassSilenceAsync();
        await asking.WaitAsync(_late.Token);
        Assert.True(decision.WasUnanswered);
    }

    [Fact]
    public async Task It_is_asked_again_when_it_speaks()
    {
        Task<WriteResponse> writing = await FallSilentAsync();

        // The link is still busy with the rest of the message when the caller sends its next request.
        _node.Say(Enumerable.Repeat(new PartitionAnswer { Ping = new LinkPing() }, 1_000_000)
            .Prepend(new PartitionAnswer { Correlation = 1, Write = new WriteResponse() }));
        await writing.WaitAsync(_late.Token);
        _ = _link.AskAsync(new WriteRequest { Kind = WriteKind.Delete }, _late.Token).AsTask();
        PartitionCall next = await _node.NextAsync(PartitionCall.CallOneofCase.Write, _late.Token);
        Assert.Equal(WriteKind.Delete, next.Write.Kind);
    }

    [Fact]
    public async Task A_node_that_answers_pings_is_only_slow()
    {
        Task<WriteResponse> writing = _link.AskAsync(new WriteRequest { Target = new() }, _late.Token).AsTask();
        await _node.NextAsync(PartitionCall.CallOneofCase.Write, _late.Token);
        for (TimeSpan past = default; past < 2 * PartitionLink.PartitionSilenceMax;
            past += PartitionLink.PartitionPulse)
        {
            _time.Advance(PartitionLink.PartitionPulse);
            await _node.NextAsync(PartitionCall.CallOneofCase.Ping, _late.Token);
            _node.Say(new PartitionAnswer { Ping = new LinkPing() });

            // What the link does with the ping is done when a read that follows it is answered.
            Task<GetResponse> reading = _link.AskAsync(new GetRequest(), _late.Token).AsTask();
            PartitionCall read = await _node.NextAsync(PartitionCall.CallOneofCase.Get, _late.Token);
            _node.Say(new PartitionAnswer { Correlation = read.Correlation, Get = new GetResponse() });
            await reading;
        }

        Assert.False(writing.IsCompleted);
    }

    private async Task<Task<WriteResponse>> FallSilentAsync()
    {
        Task<WriteResponse> writing = _link.AskAsync(new WriteRequest { Target = new() }, _late.Token).AsTask();
        await _node.NextAsync(PartitionCall.CallOneofCase.Write, _late.Token);
        await PassSilenceAsync();
        return writing;
    }

    private async Task PassSilenceAsync()
    {
        _time.Advance(PartitionLink.PartitionPulse);
        await _node.NextAsync(PartitionCall.CallOneofCase.Ping, _late.Token);
        _time.Advance(PartitionLink.PartitionSilenceMax + TimeSpan.FromMilliseconds(1));
    }
}
