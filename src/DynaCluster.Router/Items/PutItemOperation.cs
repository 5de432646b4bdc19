using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Items;

/// <summary>PutItem: stores a whole item, replacing any item with the same key.</summary>
internal sealed class PutItemOperation(ItemContext context) : WriteItemOperation("PutItem", context)
{
    protected override ApiCodec<RequestBody, WriteItemInput, ResponseWriter, WriteItemDone> Json { get; } =
        new(WriteItemWire.ReadPut, WriteItemAnswer.Write);

    private protected override WriteKind Kind => WriteKind.Put;

    private protected override string ItemMember => "item";

    private protected override string[] MemberOrder { get; } =
    [
        "returnValues", "conditionalOperator", TableLookup.Member, "item", "returnValuesOnConditionCheckFailure",
        "returnConsumedCapacity", "returnItemCollectionMetrics",
    ];

    private protected override bool Returns(ReturnedImage image)
        => image is ReturnedImage.None or ReturnedImage.AllOld;

    private protected override ApiError? CheckItem(MapView item, out int size)
    {
        size = ItemSize.OfItem(item);
        return size > Limits.ItemBytesMax ? ApiErrors.ItemTooLarge() : null;
    }

    private protected override ApiError? CheckKeys(TableSchema table, MapView item)
        => KeyRules.CheckItem(table, item) ?? StrictParameters.CheckItem(Options, table, item);
}
