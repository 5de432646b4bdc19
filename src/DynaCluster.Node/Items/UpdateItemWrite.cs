using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Items;

/// <summary>
/// UpdateItem: the update plan builds the new image from the old one, or from the key if the item does not exist.
/// </summary>
internal sealed class UpdateItemWrite(WriteRequest request) : ItemWrite(request)
{
    protected override ApiError? TryMakeImage(
        Evaluation evaluation, ReadOnlyMemory<byte> before, out ReadOnlyMemory<byte> after)
    {
        after = default;
        ItemWriter scratch = evaluation.Scratch;
        scratch.Reset();
        MapView key = new(Request.Item.Span);
        ApiError? error = UpdateEvaluator.Apply(Request.Update.Span, new MapView(before.Span), key, scratch);
        if (error is not null)
        {
            return error;
        }

        if (before.IsEmpty && !Request.Update.IsEmpty && new MapView(scratch.Written).Count == key.Count)
        {
            // An update that only removes attributes does not create the item, but an update without actions does.
            return null;
        }

        if (ItemSize.OfItem(new MapView(scratch.Written)) > Limits.ItemBytesMax)
        {
            return ApiErrors.ItemToUpdateTooLarge();
        }

        after = scratch.ToArray();
        TableSchema schema = evaluation.Schema;
        return KeyRules.CheckUpdated(
            schema,
            ItemExtracts.Indexed(schema, new MapView(before.Span)),
            ItemExtracts.Indexed(schema, new MapView(after.Span)))
            ?? (Request.Strict
                ? KeyRules.CheckIndexKeySizes(schema, new MapView(before.Span), new MapView(after.Span))
                : null);
    }

    protected override ReadOnlyMemory<byte> Returned(
        Evaluation evaluation, ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
        => Request.Returned switch
        {
            ReturnedImage.UpdatedOld => Updated(evaluation.Scratch, before),
            ReturnedImage.UpdatedNew => Updated(evaluation.Scratch, after),
            _ => base.Returned(evaluation, before, after),
        };

    private ReadOnlyMemory<byte> Updated(ItemWriter scratch, ReadOnlyMemory<byte> image)
    {
        if (image.IsEmpty || Request.Update.IsEmpty)
        {
            return default;
        }

        scratch.Reset();
        UpdateEvaluator.ProjectUpdated(Request.Update.Span, new MapView(image.Span), scratch);
        return new MapView(scratch.Written).Count == 0 ? default : scratch.ToArray();
    }
}
