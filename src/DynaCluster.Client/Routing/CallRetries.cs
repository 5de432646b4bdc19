using DynaCluster.Client.Errors;
using Polly;
using Polly.Retry;

namespace DynaCluster.Client.Routing;

/// <summary>The retry policy: which failures are retried, how often and with what backoff.</summary>
internal static class CallRetries
{
    /// <param name="kind">What may have been done is done again only where that changes nothing.</param>
    public static ResiliencePipeline Create(DynaClientOptions options, CallKind kind)
        => options.RetriesMax == 0
            ? ResiliencePipeline.Empty
            : new ResiliencePipelineBuilder { TimeProvider = options.Time }
                .AddRetry(new RetryStrategyOptions
                {
                    ShouldHandle = new PredicateBuilder()
                        .Handle<DynaException>(failure => IsRetryable(failure, kind, options)),
                    MaxRetryAttempts = options.RetriesMax,
                    Delay = options.RetryDelayFirst,
                    MaxDelay = options.RetryDelayMax,
                    BackoffType = DelayBackoffType.Exponential,
                    UseJitter = true,
                })
                .Build();

    public static bool IsRetryable(DynaException failure, CallKind kind, DynaClientOptions options)
        => failure is ThrottlingException
            ? options.RetriesThrottled
            : failure.IsNotApplied || (failure.IsOutcomeUnknown && kind == CallKind.Read);
}
