using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Replication.Comparing;
using DynaCluster.Tests.Router.Json;

namespace DynaCluster.Tests.Replication.Comparing;

public sealed class KeyTextTests
{
    [Theory]
    [InlineData("""{"S":"a"}""", """{"N":"-12.5"}""")]
    [InlineData("""{"S":"a\u0000b"}""", """{"N":"0"}""")]
    public void A_storage_key_is_read_back_as_the_key_that_it_was_made_of(string partitionKey, string sortKey)
    {
        byte[] key = KeyCodec.BaseKey(
            7, new AttributeView(ItemJson.Value(partitionKey)), new AttributeView(ItemJson.Value(sortKey)));
        Assert.Equal($$"""{"pk":{{partitionKey}},"sk":{{sortKey}}}""", KeyText.Of(Schema(), key.AsSpan(sizeof(uint))));
    }

    private static TableSchema Schema() => new()
    {
        Id = 7,
        Version = 1,
        Name = "things",
        PartitionKey = new KeyAttributeSchema("pk", AttributeType.String),
        SortKey = new KeyAttributeSchema("sk", AttributeType.Number),
    };
}
