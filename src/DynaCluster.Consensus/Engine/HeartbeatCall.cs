using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Links;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// Resends a heartbeat until any attempt gets a response, or <see cref="ElectionTiming.PauseMax"/> has passed. A single
/// round without a majority ends a leadership. Neither a link that is still connecting nor a busy node, whose responses
/// all take longer than the interval between the attempts, may cause that.
/// </summary>
internal static class HeartbeatCall
{
    /// <param name="attempt">Sends the heartbeat once, with the given timeout.</param>
    /// <returns>Null if no response arrived in time.</returns>
    public static async ValueTask<TermAnswer?> SendAsync(
        Func<TimeSpan, ValueTask<PeerReply>> attempt, ElectionTiming timing, TimeProvider time, CancellationToken token)
    {
        TaskCompletionSource<TermAnswer?> response = new();
        long begin = time.GetTimestamp();
        do
        {
            _ = AttemptAsync(attempt, timing.PauseMax, response);
            Task waiting = response.Task.WaitAsync(timing.HeartbeatRetry, time, token);
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (response.Task.IsCompleted)
            {
                return await response.Task;
            }

            token.ThrowIfCancellationRequested();
        }
        while (time.GetElapsedTime(begin) < timing.PauseMax);

        return null;
    }

    /// <summary>Never faults.</summary>
    private static async Task AttemptAsync(
        Func<TimeSpan, ValueTask<PeerReply>> attempt, TimeSpan timeout, TaskCompletionSource<TermAnswer?> response)
    {
        try
        {
            using PeerReply reply = await attempt(timeout);
            if (reply.Outcome == CallOutcome.Answered)
            {
                response.TrySetResult(TermAnswer.Decode(reply.Body.Span));
            }
        }
        catch (Exception failure)
        {
            response.TrySetException(failure);
        }
    }
}
