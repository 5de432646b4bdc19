using DynaCluster.Node.Streams;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Tests.Node.Splitting;

namespace DynaCluster.Tests.Node.Hosting;

public sealed class ChangeLogMaintainerTests
{
    private static readonly StreamTimes s_times = new()
    {
        Retention = TimeSpan.FromSeconds(3),
        KeepingPause = TimeSpan.FromMilliseconds(100),
    };

    [Fact]
    public void Only_a_disabled_stream_leaves_the_catalog_and_only_after_its_retention()
        => SplitBed.Run(nodes: 1, new ElasticForms(), s_times, async bed =>
        {
            BackupClient client = new(bed.Cluster, bed.Client);
            await bed.WaitUntilActiveAsync();
            await client.ChangeAsync(RowTable.CreateIndexed("other"), static catalog => catalog.Streams.Count == 2);
            CatalogSnapshot disabled = await client.ChangeAsync(
                new CatalogRequest { UpdateTable = new() { Name = "rows", Stream = new() { Enabled = false } } },
                static catalog => catalog.Streams.Any(static one => one.Status == StreamStatus.Disabled));

            CatalogSnapshot trimmed = await client.UntilAsync(static catalog => catalog.Streams.Count < 2);

            TimeSpan kept = bed.Life.Process.Time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(
                disabled.Streams.Single(static one => one.TableName == "rows").DisabledAtMs);
            Assert.Equal("other", Assert.Single(trimmed.Streams).TableName);
            Assert.InRange(kept, s_times.Retention, s_times.Retention + (3 * s_times.KeepingPause));
        });
}
