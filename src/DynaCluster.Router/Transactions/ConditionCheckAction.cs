using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Router.Items;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Transactions;

/// <summary>
/// A transaction's ConditionCheck action: it changes nothing, but the other actions run only if its condition holds.
/// Not a standalone operation.
/// </summary>
internal sealed class ConditionCheckAction(ItemContext context) : WriteItemOperation("ConditionCheck", context)
{
    protected override ApiCodec<RequestBody, WriteItemInput, ResponseWriter, WriteItemDone> Json { get; } =
        new(DeleteItemWire.Read, WriteItemAnswer.Write);

    private protected override WriteKind Kind => WriteKind.Check;

    private protected override string ItemMember => "key";

    private protected override ExpressionKinds Expressions => ExpressionKinds.Condition;

    private protected override string[] MemberOrder => [];

    private protected override bool Returns(ReturnedImage image) => image == ReturnedImage.None;

    private protected override ApiError? CheckItem(MapView item, out int size)
    {
        size = 0;
        return null;
    }

    private protected override ApiError? CheckKeys(TableSchema table, MapView item) => KeyRules.CheckKey(table, item);
}
