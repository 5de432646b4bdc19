using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using DynaCluster.Client.Errors;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Client;

/// <summary>The listeners see the calls of every client in this process, so no other test may run.</summary>
[Collection<ExclusiveCollection>]
public sealed class CallMeterTests(SharedServer fixture) : IClassFixture<SharedServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_operation_is_a_span_and_a_duration_with_the_names_that_tools_know()
    {
        ConcurrentQueue<string> seen = [];
        using ActivityListener spans = new()
        {
            ShouldListenTo = static source => source.Name == "DynaCluster.Client",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = span => seen.Enqueue($"{span.DisplayName} {span.Status} {span.GetTagItem("error.type")}"),
        };
        ActivitySource.AddActivityListener(spans);
        using MeterListener durations = new()
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Meter.Name == "DynaCluster.Client")
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        durations.SetMeasurementEventCallback<double>((instrument, _, tags, _) => seen.Enqueue(
            $"{instrument.Name} {string.Join(' ', tags.ToArray().Select(static tag => $"{tag.Key}={tag.Value}"))}"));
        durations.Start();

        await Assert.ThrowsAsync<ResourceNotFoundException>(
            () => fixture.Client.GetAsync("nowhere", new() { ["a"] = 1 }, Token));

        Assert.Equal(
            [
                "db.client.operation.duration db.system.name=dynacluster db.operation.name=GetItem "
                    + "db.collection.name=nowhere error.type=ResourceNotFoundException",
                "GetItem nowhere Error ResourceNotFoundException",
            ],
            seen);
    }
}
