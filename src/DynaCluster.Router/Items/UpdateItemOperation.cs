using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Items;

/// <summary>UpdateItem: changes attributes of an item, or creates the item if it does not exist.</summary>
internal sealed class UpdateItemOperation(ItemContext context) : WriteItemOperation("UpdateItem", context)
{
    protected override ApiCodec<RequestBody, WriteItemInput, ResponseWriter, WriteItemDone> Json { get; } =
        new(UpdateItemWire.Read, WriteItemAnswer.Write);

    private protected override WriteKind Kind => WriteKind.Update;

    private protected override string ItemMember => "key";

    private protected override ExpressionKinds Expressions => UpdateItemWire.Expressions;

    private protected override string[] MemberOrder { get; } =
    [
        "returnConsumedCapacity", TableLookup.Member, "returnValues", "conditionalOperator",
        "returnValuesOnConditionCheckFailure", "returnItemCollectionMetrics", "key",
    ];

    private protected override bool Returns(ReturnedImage image) => true;

    private protected override ApiError? CheckItem(MapView item, out int size)
    {
        size = 0;
        return null;
    }

    private protected override ApiError? CheckKeys(TableSchema table, MapView item) => KeyRules.CheckKey(table, item);
}
