using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Items;

/// <summary>UpdateItem: changes attributes of an item, or creates the item if it does not exist.</summary>
internal sealed class UpdateItemOperation(ItemContext context) : WriteItemOperation("UpdateItem", context)
{
    protected override ApiCodec<RequestBody, WriteItemInput, ResponseWriter, WriteItemDone> Json { get; } =
        new(WriteItemWire.ReadUpdate, WriteItemAnswer.Write);

    private protected override WriteKind Kind => WriteKind.Update;

    private protected override ExpressionKinds Expressions => WriteItemWire.UpdateExpressions;

    private protected override string[] MemberOrder { get; } =
    [
        "returnConsumedCapacity", TableLookup.Member, "returnValues", "conditionalOperator",
        "returnValuesOnConditionCheckFailure", "returnItemCollectionMetrics", "key",
    ];

    private protected override bool Returns(ReturnedImage image) => true;
}
