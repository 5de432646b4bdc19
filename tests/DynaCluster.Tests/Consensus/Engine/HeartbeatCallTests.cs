using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Engine;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;
using DynaCluster.Model;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus.Engine;

public sealed class HeartbeatCallTests : IDisposable
{
    private static readonly ElectionTiming s_timing = new(ClusterTiming.Local);

    private static readonly TermAnswer s_answer = new(IsYes: true, Term: 7, Applied: 9);

    private readonly FakeTimeProvider _time = new();
    private readonly List<TaskCompletionSource<PeerReply>> _attempts = [];
    private readonly CancellationTokenSource _stop = new();

    public void Dispose() => _stop.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public Task A_response_to_any_attempt_is_accepted_after_a_pause(int answered) => RunAsync(async call =>
    {
        Pass(s_timing.PauseMax - TimeSpan.FromMilliseconds(1));
        _attempts[1].SetResult(PeerReply.Unavailable);
        byte[] body = new byte[s_answer.Bytes];
        s_answer.Write(body);
        _attempts[answered].SetResult(new PeerReply(null!, body));
        Assert.Equal(s_answer, await call);
    });

    [Fact]
    public Task Without_a_response_the_heartbeat_is_repeated_for_the_longest_pause() => RunAsync(async call =>
    {
        Pass(s_timing.PauseMax);
        Assert.Null(await call);
        Assert.Equal(s_timing.PauseMax / s_timing.HeartbeatRetry, _attempts.Count);
    });

    [Fact]
    public Task A_canceled_call_ends_at_once() => RunAsync(async call =>
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    });

    /// <summary>Without the test's synchronization context, the call continues within each step of the clock.</summary>
    private Task RunAsync(Func<Task<TermAnswer?>, Task> test) => Task.Factory.StartNew(
        () => test(HeartbeatCall.SendAsync(Attempt, s_timing, _time, _stop.Token).AsTask()), CancellationToken.None,
        TaskCreationOptions.None, TaskScheduler.Default).Unwrap().WaitAsync(TimeSpan.FromMinutes(1));

    private ValueTask<PeerReply> Attempt(TimeSpan timeout)
    {
        TaskCompletionSource<PeerReply> attempt = new();
        _attempts.Add(attempt);
        _time.CreateTimer(_ => attempt.TrySetResult(PeerReply.TimedOut), null, timeout, Timeout.InfiniteTimeSpan);
        return new(attempt.Task);
    }

    private void Pass(TimeSpan duration)
    {
        for (int step = 0; step < duration.TotalMilliseconds; step++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(1));
        }
    }
}
