using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Items;

/// <summary>Stages the expiry index changes derived from an item's old and new images.</summary>
internal static class ExpiryState
{
    public static void Stage(Evaluation evaluation, in ItemImages images)
    {
        TableSchema schema = evaluation.Schema;
        if (schema.Ttl is null)
        {
            return;
        }

        byte[]? before = KeyOf(schema, images.Before, images.Key);
        byte[]? after = KeyOf(schema, images.After, images.Key);
        if (before is not null && before.AsSpan().SequenceEqual(after))
        {
            return; // the entry exists already, or the backfill will add it
        }

        if (before is not null)
        {
            evaluation.Delete(RecordKind.ExpiryEntry, before);
        }

        if (after is not null)
        {
            evaluation.Put(RecordKind.ExpiryEntry, after, Array.Empty<byte>());
        }
    }

    private static byte[]? KeyOf(TableSchema schema, ReadOnlyMemory<byte> image, byte[] key)
        => image.IsEmpty ? null : ExpiryKeys.KeyOf(schema, new MapView(image.Span), key);
}
