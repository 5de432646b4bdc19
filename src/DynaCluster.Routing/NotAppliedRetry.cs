using DynaCluster.Model;
using DynaCluster.Protocol;
using Polly;
using Polly.Retry;

namespace DynaCluster.Routing;

/// <summary>The retry limit and backoff for requests that their group did not apply.</summary>
internal static class NotAppliedRetry
{
    /// <param name="random">Used under a lock.</param>
    /// <param name="isFutile">Whether no retry can succeed soon.</param>
    internal static ResiliencePipeline Create(TimeProvider time, Random random, Func<bool> isFutile, int retriesMax)
    {
        var chance = new Lock();
        return new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = attempt => ValueTask.FromResult(
                    attempt.Outcome.Result is IGroupAnswer { Error.Fate: RequestFate.NotApplied } && !isFutile()),
                MaxRetryAttempts = retriesMax,
                Delay = Limits.RoutingDelayFirst,
                MaxDelay = Limits.RoutingDelayMax,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                Randomizer = () =>
                {
                    lock (chance)
                    {
                        return random.NextDouble();
                    }
                },
            })
            .Build();
    }
}
