using System.Diagnostics.Metrics;
using DynaCluster.Model;
using DynaCluster.Server.Listeners;
using DynaCluster.Telemetry.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace DynaCluster.Tests.Server.Listeners;

public sealed class MetricStreamsTests : IDisposable
{
    /// <summary>The provider must not listen to the server's meters, which other tests use at the same time.</summary>
    private readonly Meter _meter = new(nameof(MetricStreamsTests));
    private readonly SumExporter _exporter = new();
    private readonly MeterProvider _provider;

    public MetricStreamsTests() => _provider = Sdk.CreateMeterProviderBuilder()
        .AddMeter(_meter.Name).AddView(MetricStreams.LimitOf).AddReader(new BaseExportingMetricReader(_exporter))
        .Build();

    public void Dispose()
    {
        _provider.Dispose();
        _exporter.Dispose();
        _meter.Dispose();
    }

    [Fact]
    public void A_metric_without_labels_takes_little_memory()
    {
        _meter.Counter<long>(MetricList.ChecksRead); // the first instrument also initializes the library

        long before = GC.GetAllocatedBytesForCurrentThread();
        Counter<long> counter = _meter.Counter<long>(MetricList.WritesOverLimit);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        counter.Add(7);
        _provider.ForceFlush();

        Assert.InRange(allocated, 1, 20_000);
        Assert.Equal([7], _exporter.Sums);
    }

    [Fact]
    public void A_metric_with_labels_keeps_2000_series_apart()
    {
        Counter<long> counter = _meter.Counter<long>(MetricList.Expired);

        for (int table = 0; table < 2000; table++)
        {
            counter.Add(1, new KeyValuePair<string, object?>("table", $"table{table}"));
        }

        _provider.ForceFlush();
        Assert.Equal(Enumerable.Repeat(1L, 2000), _exporter.Sums);
    }

    [Fact]
    public void A_metric_of_groups_keeps_all_of_them_apart_in_little_memory()
    {
        _meter.Counter<long>(MetricList.ChecksRead); // the first instrument also initializes the library

        long before = GC.GetAllocatedBytesForCurrentThread();
        Counter<long> counter = _meter.Counter<long>(MetricList.Throttled);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        for (uint group = 0; group <= Limits.DataGroupsMax; group++)
        {
            counter.Add(1, new KeyValuePair<string, object?>("group", group));
        }

        _provider.ForceFlush();
        Assert.InRange(allocated, 1, 120 * Limits.DataGroupsMax);
        Assert.Equal(Enumerable.Repeat(1L, Limits.DataGroupsMax + 1), _exporter.Sums);
    }

    [Theory]
    [InlineData("System.Runtime", "dotnet.gc.collections", 16)]
    [InlineData("System.Runtime", "dotnet.exceptions", null)]
    [InlineData("Microsoft.AspNetCore.Server.Kestrel", "kestrel.active_connections", null)]
    public void Of_the_metrics_of_libraries_only_those_with_few_series_get_a_lower_limit(
        string library, string name, int? limit)
    {
        using Meter meter = new(library);
        Assert.Equal(limit, MetricStreams.LimitOf(meter.CreateCounter<long>(name))?.CardinalityLimit);
    }

    private sealed class SumExporter : BaseExporter<Metric>
    {
        public List<long> Sums { get; } = [];

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (Metric metric in batch)
            {
                foreach (MetricPoint point in metric.GetMetricPoints())
                {
                    Sums.Add(point.GetSumLong());
                }
            }

            return ExportResult.Success;
        }
    }
}
