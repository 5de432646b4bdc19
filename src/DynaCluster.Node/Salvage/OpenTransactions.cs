using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Salvage;

/// <summary>Ends the transactions across groups that were in progress when the nodes stopped.</summary>
internal static class OpenTransactions
{
    /// <summary>Writes the prepared items whose coordinator has committed them to the scratch copies.</summary>
    /// <returns>The prepared parts that are left out.</returns>
    public static List<DiscardedPart> Settle(IReadOnlyList<SalvagedRange> ranges, ICollection<string> problems)
    {
        List<DiscardedPart> discarded = [];
        foreach (SalvagedRange range in ranges)
        {
            try
            {
                discarded.AddRange(Settle(range, ranges));
            }
            catch (StoreException damage) when (damage.Fault == StoreFault.Damaged)
            {
                range.Replica!.IsComplete = false; // only a range with a replica reads
                problems.Add($"The transactions that were open in group {range.Replica.Origin.Group} cannot be read, "
                    + "so they may be incomplete.");
            }
        }

        return discarded;
    }

    private static IEnumerable<DiscardedPart> Settle(SalvagedRange range, IReadOnlyList<SalvagedRange> all)
    {
        if (range.Replica is not { } replica)
        {
            yield break;
        }

        foreach ((_, PreparedTransaction prepared) in
            MetaRecords.All(replica.State, RecordKind.PreparedTransaction, PreparedTransaction.Parser))
        {
            PreparedItem[] items =
                [.. prepared.Items.Where(item => item.Changes && range.Contains(KeyCodec.HashOf(item.Key.Span)))];
            ReplayedReplica? coordinator = all.First(one => one.Contains(prepared.DecidingHash)).Replica;
            if (coordinator is not null && HasCommitted(coordinator.State, prepared))
            {
                Write(replica.Engine, items);
            }
            else if (items.Length > 0)
            {
                yield return new DiscardedPart(
                    Convert.ToHexStringLower(prepared.TryId.Span), HybridTime.Milliseconds(prepared.PreparedAt),
                    [.. items.Select(static item => item.Table)],
                    IsAborted: replica.IsComplete && coordinator is { IsComplete: true });
            }
        }
    }

    /// <summary>Looks up the token in each generation of the <see cref="TransactionLedger"/>.</summary>
    private static bool HasCommitted(PartitionState coordinator, PreparedTransaction prepared)
    {
        (byte[] low, byte[] high) = MetaKeys.All(RecordKind.DecidedTransaction);
        while (true)
        {
            using IStorageCursor cursor = coordinator.OpenCursor(ColumnFamily.Meta, low, high, reverse: false);
            if (!cursor.MoveNext())
            {
                return false;
            }

            uint generation = MetaKeys.TableOf(cursor.Key);
            byte[] key = MetaKeys.Of(RecordKind.DecidedTransaction, generation, prepared.Token.Span);
            if (coordinator.Get(ColumnFamily.Meta, key) is { } found
                && DecidedTransaction.Parser.ParseFrom(found).TryId == prepared.TryId)
            {
                return true;
            }

            low = MetaKeys.Of(RecordKind.DecidedTransaction, generation + 1);
        }
    }

    /// <summary>Only the items are read afterwards, so they need no timestamps or index entries.</summary>
    private static void Write(RocksEngine engine, PreparedItem[] items)
    {
        using StorageBatch batch = engine.CreateBatch();
        foreach (PreparedItem item in items)
        {
            if (item.Item.IsEmpty)
            {
                batch.Delete(ColumnFamily.Items, item.Key.Span);
            }
            else
            {
                batch.Put(ColumnFamily.Items, item.Key.Span, ItemHeader.Store(default, item.Item.Span));
            }
        }

        engine.Write(batch);
    }
}

/// <summary>One group's part of a transaction for which no commit was found.</summary>
/// <param name="Id">As `dyna transaction list` shows it.</param>
/// <param name="Tables">The table of each item.</param>
/// <param name="IsAborted">Both groups' data is complete, so the transaction has not committed. Otherwise the decision
/// may be missing, or may have been deleted after the part was settled.</param>
public sealed record DiscardedPart(string Id, long PreparedAtMs, IReadOnlyList<uint> Tables, bool IsAborted);
