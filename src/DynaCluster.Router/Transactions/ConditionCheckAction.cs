using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Transactions;

/// <summary>
/// A transaction's ConditionCheck action: it changes nothing, but the other actions run only if its condition holds.
/// Not a standalone operation.
/// </summary>
internal sealed class ConditionCheckAction(ItemContext context) : WriteItemOperation("ConditionCheck", context)
{
    protected override ApiCodec<RequestBody, WriteItemInput, ResponseWriter, WriteItemDone> Json { get; } =
        new(WriteItemWire.ReadDelete, WriteItemAnswer.Write);

    private protected override WriteKind Kind => WriteKind.Check;

    private protected override string[] MemberOrder => [];

    private protected override bool Returns(ReturnedImage image) => image == ReturnedImage.None;
}
