using System.Text;
using System.Text.Json;
using DynaCluster.Node.Kinesis;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Tests.Node.Splitting;

namespace DynaCluster.Tests.Node.Kinesis;

public sealed class KinesisSizeTests
{
    [Fact]
    public void A_record_above_1_MiB_reaches_a_stream_that_accepts_it() => SplitBed.Run(async bed =>
    {
        Task PassAsync() => Task.Delay(TimeSpan.FromSeconds(15), bed.Cluster.World.Time); // virtual
        CatalogRequest create = RowTable.Create("large");
        create.CreateTable.Draft.LocalIndexes.Clear(); // their entries count towards the item's size
        await bed.AskAsync(create);
        await bed.AskAsync(new CatalogRequest
        {
            Kinesis = new() { Table = "large", StreamArn = "stream", Status = KinesisStatus.Enabling },
        });
        await PassAsync();
        RowTable table = new(bed.Life.Host!.Catalog.Current.Find("large")!.Definition, bed.Table.Map);
        Assert.Null((await bed.Client.WriteAsync(table.PutLarge(SplitBed.Kept, 300_000)))!.Error);
        Assert.Null((await bed.Client.WriteAsync(table.PutLarge(SplitBed.Kept, 310_000)))!.Error);
        await PassAsync();
        Assert.Contains(bed.Cluster.KinesisStream, static record => record.Bytes > 1024 * 1024);
    });

    [Fact]
    public void Only_what_JSON_requires_is_escaped() => Assert.Equal(
        "\U0001F600\\\"\U0001F600\\n\\u0001\\\\",
        JsonEncodedText.Encode(Encoding.UTF8.GetBytes("\U0001F600\"\U0001F600\n\u0001\\"), new MinimalJsonEncoder())
            .Value);
}
