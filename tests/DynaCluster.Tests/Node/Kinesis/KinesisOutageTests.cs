using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Tests.Node.Splitting;

namespace DynaCluster.Tests.Node.Kinesis;

public sealed class KinesisOutageTests
{
    [Theory]
    [InlineData(false, false, 660, true)]
    [InlineData(true, false, 60, true)]
    [InlineData(true, false, 60, false)]
    [InlineData(false, true, 660, true)]
    public void A_change_outlasts_an_outage_and_a_low_disk_unless_an_operator_discards_it(
        bool isDiskLow, bool disables, int outageSeconds, bool isDelivered) => SplitBed.Run(async bed =>
    {
        Task PassAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), bed.Cluster.World.Time); // virtual
        async Task ChangeAsync(KinesisStatus status) => Assert.Empty((await bed.AskAsync(new CatalogRequest
        {
            Kinesis = new() { Table = "rows", StreamArn = "stream", Status = status, Precision = "MICROSECOND" },
        })).ErrorMessage);

        await ChangeAsync(KinesisStatus.Enabling);
        await PassAsync(5);
        (bed.Cluster.IsKinesisDown, bed.Cluster.Nodes[0].IsDiskLow) = (true, isDiskLow);
        RowTable table = new(bed.Life.Host!.Catalog.Current.Find("rows")!.Definition, bed.Table.Map);
        Assert.Null((await bed.Client.WriteAsync(table.Put(SplitBed.Kept, 1)))!.Error);
        await (disables ? ChangeAsync(KinesisStatus.Disabling) : Task.CompletedTask);
        await PassAsync(outageSeconds);
        Assert.Equal(
            isDiskLow ? ApiErrors.KinesisWaits("rows").Message : null,
            disables ? null : (await bed.Client.WriteAsync(table.Put(SplitBed.Kept, 2)))!.Error?.Message);
        foreach (uint group in isDelivered ? [] : bed.Cluster.DataGroups)
        {
            await bed.AskAsync(
                new DiscardRequest { Group = group, Consumer = ChangeConsumer.Kinesis, TableName = "rows" });
        }

        (bed.Cluster.IsKinesisDown, bed.Cluster.Nodes[0].IsDiskLow) = (false, false);
        await PassAsync(30);
        Assert.Equal(isDelivered, bed.Cluster.KinesisStream.Count > 0);
    });

    [Fact]
    public void A_copy_of_a_running_cluster_sends_nothing_until_it_is_confirmed() => SplitBed.Run(async bed =>
    {
        Task PassAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), bed.Cluster.World.Time); // virtual
        await bed.AskAsync(new CatalogRequest
        {
            Kinesis = new() { Table = "rows", StreamArn = "stream", Status = KinesisStatus.Enabling },
        });
        await PassAsync(5);
        await bed.AskAsync(new JobRequest { TwinTimeline = "original" });
        RowTable table = new(bed.Life.Host!.Catalog.Current.Find("rows")!.Definition, bed.Table.Map);
        Assert.Null((await bed.Client.WriteAsync(table.Put(SplitBed.Kept, 1)))!.Error);
        await PassAsync(30);
        Assert.Empty(bed.Cluster.KinesisStream);

        await bed.AskAsync(new JobRequest { TwinTimeline = "" });
        await PassAsync(30);
        Assert.NotEmpty(bed.Cluster.KinesisStream);
    });
}
