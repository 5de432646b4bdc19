using System.Diagnostics;
using System.Diagnostics.Metrics;
using DynaCluster.Client.Errors;

namespace DynaCluster.Client.Telemetry;

/// <summary>
/// Records a span and a duration for each operation, including its retries, following the OpenTelemetry database
/// conventions. To collect them, add the activity source and the meter <c>DynaCluster.Client</c>. Without a listener,
/// the overhead is negligible.
/// </summary>
internal static class CallMeter
{
    private const string Name = "DynaCluster.Client";
    private const string OperationTag = "db.operation.name";
    private const string TableTag = "db.collection.name";
    private const string ErrorTag = "error.type";
    private const string SystemTag = "db.system.name";
    private const string System = "dynacluster";

    private static readonly ActivitySource s_source = new(Name);
    private static readonly Meter s_meter = new(Name);
    private static readonly Histogram<double> s_duration = s_meter.CreateHistogram(
        "db.client.operation.duration", "s", "Duration of operations, retries included.",
        advice: new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10],
        });

    public static bool IsOn => s_duration.Enabled || s_source.HasListeners();

    /// <param name="call">The operation with all its attempts.</param>
    /// <param name="operation">DynamoDB's name of it.</param>
    /// <param name="table">Empty: of no table or of several.</param>
    public static async Task<T> MeasureAsync<T>(
        Func<Task<T>> call, string operation, string table, TimeProvider time)
    {
        TagList tags = new() { { SystemTag, System }, { OperationTag, operation } };
        if (table.Length > 0)
        {
            tags.Add(TableTag, table);
        }

        using Activity? span = s_source.StartActivity(
            ActivityKind.Client, tags: tags, name: table.Length > 0 ? $"{operation} {table}" : operation);
        long begin = time.GetTimestamp();
        try
        {
            return await call();
        }
        catch (Exception failure)
        {
            string type = failure is DynaException { Name.Length: > 0 } named ? named.Name : failure.GetType().Name;
            tags.Add(ErrorTag, type);
            span?.SetTag(ErrorTag, type).SetStatus(ActivityStatusCode.Error, failure.Message);
            throw;
        }
        finally
        {
            s_duration.Record(time.GetElapsedTime(begin).TotalSeconds, tags);
        }
    }
}
