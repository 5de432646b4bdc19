using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Items;

/// <summary>Decides whether a read has to wait for a log entry. In every doubtful case it has to.</summary>
internal static class ReadOverlap
{
    public static bool IsAffectedBy(this IReplicaRead read, ReadOnlyMemory<byte> payload)
    {
        if (read is not (GetRequest or RangeRequest) || !EntryReader.IsEffects(payload.Span))
        {
            return true;
        }

        for (EntryReader entry = new(payload.Span); entry.MoveNext();)
        {
            if (entry.Family is ColumnFamily.Items or ColumnFamily.LocalIndex
                && (entry.Mutation == MutationKind.DeleteRange || Covers(read, entry.Family, entry.Key)))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Covers(IReplicaRead read, ColumnFamily family, ReadOnlySpan<byte> key) => read switch
    {
        GetRequest get => family == ColumnFamily.Items && key.SequenceEqual(get.Key.Span),

        // A read of an LSI may fetch items, whose changes need not change the index.
        RangeRequest { Index: > 0 and < GlobalIndexSchema.FirstId } local when family == ColumnFamily.Items
            => TombstoneKeys.TableOf(key) == local.Target.Table,
        RangeRequest range => family == (range.Index == 0 ? ColumnFamily.Items : ColumnFamily.LocalIndex)
            && key.SequenceCompareTo(range.Low.Span) >= 0
            && (range.High.IsEmpty || key.SequenceCompareTo(range.High.Span) < 0),
        _ => true,
    };
}
