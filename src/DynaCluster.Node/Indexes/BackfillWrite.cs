using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Indexes;

/// <summary>
/// One step of a GSI backfill: adds a change record for each item that belongs in the index, and saves the
/// progress. Does nothing if another step has run in the meantime.
/// </summary>
internal sealed class BackfillWrite(TableVersion table, uint index, BackfillState before, BackfillState after)
    : GroupWrite<BackfillResponse>
{
    private const int OverheadBytes = 256;

    /// <summary>The items that the step covers, by ascending storage key.</summary>
    public required IReadOnlyList<(byte[] Key, Prefetched Item)> Items { get; init; }

    public override TableVersion Table => table;

    public override int Bytes => OverheadBytes;

    public override void Evaluate(Evaluation evaluation)
    {
        byte[] progress = ChangeKeys.Backfill(index);
        BackfillState now =
            BackfillState.Decode(evaluation.Read(RecordKind.IndexBackfill, progress).GetValueOrDefault());
        GlobalIndexSchema? schema = evaluation.Schema.GlobalIndexes.FirstOrDefault(known => known.Id == index);
        if (schema is not null && now.Items == before.Items && now.Last.Span.SequenceEqual(before.Last.Span))
        {
            foreach ((byte[] key, Prefetched item) in Items)
            {
                Stage(evaluation, schema, evaluation.ReadItem(key, item));
            }

            evaluation.Put(RecordKind.IndexBackfill, progress, after.Encode());
            now = after;
        }

        foreach ((_, Prefetched item) in Items)
        {
            item.Value?.Dispose();
        }

        Decide(new BackfillResponse { Finished = now.Finished, Items = now.Items });
    }

    protected override BackfillResponse Failure(RequestError error) => new() { Error = error };

    private static void Stage(Evaluation evaluation, GlobalIndexSchema index, ItemVersion version)
    {
        MapView item = new(version.Item.Span);
        if (item.Encoded.IsEmpty || !GlobalIndexKeys.Holds(index, item))
        {
            return;
        }

        ItemWriter scratch = evaluation.Scratch;
        scratch.Reset();
        ItemExtracts.WriteProjected(evaluation.Schema, index, item, scratch);
        evaluation.PutChange(ChangeRecord.Write(
            new ChangeHead(
                ChangeFlags.Backfill | ChangeFlags.HasItem, evaluation.Schema.Version, version.Stamp, index.Id),
            default,
            scratch.ToArray()));
    }
}
