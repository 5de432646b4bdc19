using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Expiry;

/// <summary>
/// Adds expiry entries for the next batch of items that existed before TTL was enabled, and advances the backfill mark
/// past them. Items are scanned outside the sequencer, and those changed since are reread inside it, so each entry
/// matches the latest version of its item. Later writes stage their own entries.
/// </summary>
/// <param name="schema">A schema with TTL that the group has applied.</param>
/// <param name="from">The stored backfill mark.</param>
internal sealed class ExpiryBackfillWrite(TableSchema schema, BackfillMark from) : GroupWrite<BackfillAnswer>
{
    /// <summary>The items, and their bytes, that one step of the expiry entry backfill scans.</summary>
    internal const int ExpiryBackfillItemsMax = 512;
    private const long ExpiryBackfillBytesMax = 1024 * 1024;

    private readonly List<(byte[] Key, long Seconds)> _found = [];
    private readonly TtlSchema _ttl = schema.Ttl ?? throw new InvariantBrokenException("time to live is enabled");
    private BackfillMark? _next;
    private long _prefetchedAtIndex;

    public override TableVersion Table => new(schema.Id, schema.Version);

    public override int Bytes => _found.Sum(static one => one.Key.Length + sizeof(long));

    public override void Prefetch(PartitionState state, GroupSchemas schemas)
    {
        _found.Clear();
        _prefetchedAtIndex = state.AppliedIndex;
        byte[] low = from.LastKey.IsEmpty ? KeyCodec.HashEdge(schema.Id, 0) : [.. from.LastKey.Span, 0];
        using IStorageCursor cursor = state.OpenCursor(
            ColumnFamily.Items, low, KeyCodec.TableEnd(schema.Id), reverse: false, CursorUse.LongScan);
        long bytes = 0;
        ReadOnlyMemory<byte> last = from.LastKey;
        for (int count = 0; count < ExpiryBackfillItemsMax && bytes < ExpiryBackfillBytesMax; count++)
        {
            if (!cursor.MoveNext())
            {
                _next = new BackfillMark(_ttl.Generation, true, last);
                return;
            }

            byte[] key = cursor.Key.ToArray();
            last = key;
            bytes += key.Length + cursor.Value.Length;
            if (ExpiryKeys.TryReadSeconds(_ttl, new MapView(ItemHeader.ItemOf(cursor.Value)), out long seconds))
            {
                _found.Add((key, seconds));
            }
        }

        _next = new BackfillMark(_ttl.Generation, false, last);
    }

    public override void Evaluate(Evaluation evaluation)
    {
        byte[] markKey = BackfillMark.Key(schema.Id);
        BackfillMark stored = BackfillMark.Decode(evaluation.Read(RecordKind.ExpiryBackfill, markKey), _ttl.Generation);
        if (stored.IsFinished || !stored.LastKey.Span.SequenceEqual(from.LastKey.Span))
        {
            Decide(new BackfillAnswer(null, stored));
            return;
        }

        foreach ((byte[] key, long seconds) in _found)
        {
            byte[]? entry = evaluation.HasItemChanged(key, _prefetchedAtIndex)
                ? CurrentEntryKey(evaluation, key)
                : ExpiryKeys.Key(schema.Id, _ttl.Generation, seconds, key);
            if (entry is not null)
            {
                evaluation.Put(RecordKind.ExpiryEntry, entry, Array.Empty<byte>());
            }
        }

        BackfillMark next = _next ?? throw new InvariantBrokenException("a backfill reads before it is evaluated");
        evaluation.Put(RecordKind.ExpiryBackfill, markKey, next.Encode());
        Decide(new BackfillAnswer(null, next));
    }

    protected override BackfillAnswer Failure(RequestError error) => new(error, from);

    private static byte[]? CurrentEntryKey(Evaluation evaluation, byte[] key)
    {
        ReadOnlyMemory<byte> item = evaluation.ReadItem(key, default).Item;
        return item.IsEmpty ? null : ExpiryKeys.KeyOf(evaluation.Schema, new MapView(item.Span), key);
    }
}

/// <param name="Error">Null on success.</param>
/// <param name="Mark">The stored backfill mark after the write.</param>
internal sealed record BackfillAnswer(RequestError? Error, BackfillMark Mark);
