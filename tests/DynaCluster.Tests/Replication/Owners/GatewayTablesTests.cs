using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Owners;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Sequencing;
using Google.Protobuf;

namespace DynaCluster.Tests.Replication.Owners;

public sealed class GatewayTablesTests
{
    private static readonly TableDefinition s_table = SequencerBed.Table();

    private readonly GatewayTables _tables =
        new([(new GatewayTable { Id = s_table.Id }, new TableEntry(s_table, TableSchemas.From(s_table)))]);

    [Fact]
    public void HazardG13_a_write_that_breaks_an_invariant_is_rejected()
    {
        Assert.Null(_tables.Import(Put(), isAlone: true));
        Assert.All<Action<WriteRequest>>(
            [
                static write => write.Target.Table++,
                static write => write.Kind = (WriteKind)99,
                static write => write.Kind = WriteKind.Check,
                static write => write.Key = ByteString.CopyFrom([.. write.Key.Span, 1]),
                static write => write.Key = ByteString.Empty,
                static write => write.Item = ByteString.Empty,
                static write => write.Condition = ByteString.CopyFrom(PlanHeader.Version + 1, PlanHeader.Condition, 0),
                static write => write.Update = ByteString.CopyFrom(PlanHeader.Version, PlanHeader.Condition, 0),
            ],
            damage =>
            {
                WriteRequest write = Put();
                damage(write);
                Assert.NotNull(_tables.Import(write, isAlone: true));
            });
    }

    [Fact]
    public void HazardG13_a_truncated_item_is_rejected_and_no_changed_byte_causes_an_exception()
    {
        byte[] item = Put().Item.ToByteArray();
        foreach (int at in Enumerable.Range(0, item.Length))
        {
            Assert.NotNull(_tables.Import(new(Put()) { Item = ByteString.CopyFrom(item, 0, at) }, isAlone: true));
            foreach (int value in Enumerable.Range(0, 256))
            {
                byte[] changed = [.. item[..at], (byte)value, .. item[(at + 1)..]];
                _tables.Import(new(Put()) { Item = ByteString.CopyFrom(changed) }, isAlone: true);
            }
        }
    }

    private static WriteRequest Put()
    {
        byte[] item = NodeItems.Item("a", 1);
        return new WriteRequest
        {
            Kind = WriteKind.Put,
            Target = new() { Table = s_table.Id },
            Item = ByteString.CopyFrom(item),
            Key = ByteString.CopyFrom(ItemExtracts.StorageKey(TableSchemas.From(s_table), new MapView(item))),
        };
    }
}
