using DynaCluster.Model.Items;
using DynaCluster.Node.Items;
using DynaCluster.Protocol;
using DynaCluster.Tests.Model.Numbers;
using DynaCluster.Tests.Node.Items;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Vectors;

public sealed class VectorSizeTests
{
    [Fact]
    public void A_read_reports_the_billed_size_and_what_limits_count_in_addition()
        => VectorBed.Run(VectorBed.Definition(1), async bed =>
        {
            using ItemWriter item = new();
            item.BeginMap();
            item.Name("pk"u8);
            item.String("a"u8);
            item.Name("emb"u8);
            item.BeginList();
            item.Number(NumberText.Encode(new string('9', 38)));
            item.EndList();
            item.EndMap();
            Assert.Null((await bed.Group.PutAsync(item.ToArray())).Error);

            GetResponse read = ItemRead.Read(
                bed.Group.State, bed.Group.Schemas.Find(bed.Group.Definition.Id),
                new() { Key = ByteString.CopyFrom(NodeItems.StorageKey(bed.Group.Definition, item.ToArray())) });
            Assert.Equal(
                (3u + 3 + 3 + 4, (long)ItemSize.OfItem(new MapView(item.Written))),
                (read.Size, read.Size + read.UnbilledBytes));
        });
}
