using System.Diagnostics.Metrics;
using DynaCluster.Model.Errors;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Router.Metering;

/// <summary>Records the duration and outcome of operations, for both the HTTP and gRPC APIs.</summary>
internal static class RequestMeter
{
    public const string MeterName = "DynaCluster.Router";

    private static readonly Meter s_meter = new(MeterName);

    private static readonly Histogram<double> s_duration = s_meter.Histogram(MetricList.Requests);

    private static readonly Counter<long> s_overLimit = s_meter.Counter<long>(MetricList.WritesOverLimit);

    private static readonly Counter<long> s_forwarded = s_meter.Counter<long>(MetricList.ForwardedRequests);

    private static readonly Counter<long> s_otherRegions =
        s_meter.Counter<long>(OperationMetricList.OtherRegionRequests);

    private static readonly Counter<long> s_exchanges = s_meter.Counter<long>(OperationMetricList.TokenExchanges);
    private static readonly Counter<long> s_fetches = s_meter.Counter<long>(OperationMetricList.KeyFetches);
    private static readonly string[] s_writes = $"{RequestLabels.Writes}|{RequestLabels.Statements}".Split('|');

    public static void Record(string operation, ApiError? error, TimeSpan duration)
    {
        s_duration.Record(duration.TotalSeconds, new("operation", operation), new("outcome", OutcomeOf(error)));
        if (error?.Throttle is { Cause: not ThrottleCause.Overload } && s_writes.Contains(operation))
        {
            s_overLimit.Add(1);
        }
    }

    public static void RecordForwarded(string region, string outcome)
        => s_forwarded.Add(1, new("region", region), new("outcome", outcome));

    public static void RecordOtherRegion(string region, string outcome)
        => s_otherRegions.Add(1, new("region", region), new("outcome", outcome));

    public static void RecordExchange(ApiError? error)
        => s_exchanges.Add(1, new KeyValuePair<string, object?>("outcome", error?.Type ?? RequestLabels.Ok));

    public static void RecordFetch(string provider, bool isOk)
        => s_fetches.Add(1, new("provider", provider), new("outcome", isOk ? RequestLabels.Ok : RequestLabels.Failed));

    private static string OutcomeOf(ApiError? error) => error switch
    {
        null => RequestLabels.Ok,
        { Status: >= 500 } => RequestLabels.Failed,
        _ when ApiErrors.IsThrottling(error.Type) => RequestLabels.Throttled,
        _ => RequestLabels.Refused,
    };
}
