using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Items;

/// <summary>Deletes the item with a key, if there is one.</summary>
internal sealed class DeleteItemOperation(ItemContext context) : WriteItemOperation("DeleteItem", context)
{
    protected override ApiCodec<RequestBody, WriteItemInput, ResponseWriter, WriteItemDone> Json { get; } =
        new(WriteItemWire.ReadDelete, WriteItemAnswer.Write);

    private protected override WriteKind Kind => WriteKind.Delete;

    private protected override string[] MemberOrder { get; } =
    [
        "returnValues", "conditionalOperator", TableLookup.Member, "returnValuesOnConditionCheckFailure",
        "returnConsumedCapacity", "returnItemCollectionMetrics", "key",
    ];

    private protected override bool Returns(ReturnedImage image)
        => image is ReturnedImage.None or ReturnedImage.AllOld;
}
