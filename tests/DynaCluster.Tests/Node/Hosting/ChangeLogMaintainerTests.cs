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

    [Fact]
    public void A_longer_retention_outlives_a_split_and_a_low_disk_until_an_operator_ends_it()
        => SplitBed.Run(nodes: 1, new ElasticForms(), s_times, async bed =>
        {
            TableTag week = new() { Key = StreamRetention.Tag, Value = "168" };
            await bed.WaitUntilActiveAsync();
            CatalogSnapshot tagged = await new BackupClient(bed.Cluster, bed.Client).ChangeAsync(
                new CatalogRequest { TagTable = new() { Table = "rows", Tags = { week } } },
                static catalog => catalog.Find("rows")?.Definition is { Tags.Count: 1, IsChangingStreams: false });
            GroupSplit split = await bed.SplitAsync();
            RowTable table = new(tagged.Find("rows")!.Definition, bed.Cluster.Ring.Map);
            await bed.Client.WriteAsync(table.Update(SplitBed.Moved, 1));
            ChangesRequest read = new()
            {
                Group = split.Child,
                Table = table.Schema.Id,
                Stream = table.Schema.Stream!.Id,
                Shard = split.Index,
                Limit = 9,
                MaxBytes = 9999,
            };

            await Task.Delay(3 * s_times.Retention, bed.Cluster.World.Time); // virtual time, past the default
            Assert.Single((await bed.AskAsync(read)).Changes);

            bed.Cluster.Nodes[0].IsDiskLow = true;
            await Task.Delay(s_times.Retention, bed.Cluster.World.Time); // virtual time, well within the week
            Assert.Single((await bed.AskAsync(read)).Changes);

            DiscardRequest discard =
                new() { Group = split.Child, Consumer = ChangeConsumer.Stream, TableName = "rows" };
            discard.Tables.Add(table.Schema.Id);
            Assert.True((await bed.AskAsync(discard)).HasDiscarded);
            Assert.True((await bed.AskAsync(read)).Trimmed);
        });
}
