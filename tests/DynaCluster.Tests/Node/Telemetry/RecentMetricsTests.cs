using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Graphs;
using DynaCluster.Tests.Allocation;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Telemetry;

/// <summary>The tested class reads every gauge of the process, including those of the nodes of other tests.</summary>
[Collection(AloneCollection.Name)]
public sealed class RecentMetricsTests
{
    [Theory]
    [InlineData(0.5, 500)]
    [InlineData(0.99, 990)]
    public void A_quantile_is_less_than_a_tenth_too_high(double share, double milliseconds)
    {
        LatencyCounts counts = new();
        Assert.Equal(double.NaN, counts.Quantile(share));
        for (int i = 0; i < 1000; i++)
        {
            counts.Add(i == 0 ? 0 : i == 999 ? 1e6 : (i + 1) / 1e3);
        }

        Assert.InRange(counts.Quantile(share), milliseconds, milliseconds * 1.1);
    }

    [Fact]
    public async Task Of_two_hours_the_last_is_kept()
    {
        FakeTimeProvider time = new();
        await using RecentMetrics metrics = new(time);
        metrics.Start();
        for (int i = 0; i < 720; i++)
        {
            time.Advance(TimeSpan.FromSeconds(10));
        }

        NodeHistory read = metrics.Read(1);
        Assert.Equal(time.GetUtcNow().AddSeconds(-3590).ToUnixTimeMilliseconds(), read.TimesMs[0]);
        Assert.Equal(360, read.Series.Single(static one => one.Title == "Memory").Values.Count(static mb => mb > 0));
    }
}
