using System.Diagnostics.Metrics;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>Makes the instruments of <see cref="MetricList"/>; the server has no others.</summary>
public static class Instruments
{
    public static Counter<T> Counter<T>(this Meter meter, MetricDefinition metric)
        where T : struct
        => meter.CreateCounter<T>(metric.Name, metric.Unit, metric.Meaning);

    public static Histogram<double> Histogram(this Meter meter, MetricDefinition metric) => meter.CreateHistogram(
        metric.Name, metric.Unit, metric.Meaning,
        advice: metric.Buckets is null ? null : new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = metric.Buckets,
        });

    /// <param name="read">Called from any thread until the meter is disposed of.</param>
    public static void Observe(this Meter meter, MetricDefinition metric, Func<double> read)
        => meter.Observe(metric, () => [Of(read())]);

    /// <param name="read">One value for each series, made by <see cref="Of"/>.</param>
    public static void Observe(
        this Meter meter, MetricDefinition metric, Func<IEnumerable<(double Value, object[] Labels)>> read)
    {
        IEnumerable<Measurement<double>> Measure() => read().Select(one => new Measurement<double>(
            one.Value, metric.Labels.Select((label, i) => new KeyValuePair<string, object?>(label, one.Labels[i]))));
        if (metric.Kind == MetricKind.Counter)
        {
            meter.CreateObservableCounter(metric.Name, Measure, metric.Unit, metric.Meaning);
        }
        else
        {
            meter.CreateObservableGauge(metric.Name, Measure, metric.Unit, metric.Meaning);
        }
    }

    /// <param name="labels">In the order of the metric's.</param>
    public static (double Value, object[] Labels) Of(double value, params object[] labels) => (value, labels);

    /// <inheritdoc cref="Of(double, object[])"/>
    public static (double Value, object[] Labels) Of(bool isSo, params object[] labels) => (isSo ? 1 : 0, labels);
}
