using DynaCluster.Model.Log;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;

namespace DynaCluster.Storage.Partitions;

public sealed partial class PartitionState
{
    /// <summary>
    /// Called for each key of <see cref="ColumnFamily.LocalIndex"/> that an entry has changed, or with the two bounds
    /// of a deleted range. The change can be read by then, but its index does not count as applied yet. A cursor from
    /// <see cref="OpenCursorWithIndex"/> shows every change that a watcher which was set before it has missed (hazard
    /// V8).
    /// </summary>
    public Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>>? IndexWatcher { get; set; }

    /// <summary>Reads the entries again, so that applying costs nothing while there is no watcher.</summary>
    private void NotifyWatcher(ReadOnlySpan<LogEntry> entries, ReadOnlySpan<ApplyVerdict> verdicts)
    {
        if (IndexWatcher is not { } watcher)
        {
            return;
        }

        for (int at = 0; at < entries.Length; at++)
        {
            if (entries[at].Kind != LogEntryKind.Application || verdicts[at] != ApplyVerdict.Accepted)
            {
                continue;
            }

            for (EntryReader reader = new(entries[at].Payload.Span); reader.MoveNext();)
            {
                if (reader.Family == ColumnFamily.LocalIndex)
                {
                    watcher(reader.Key, reader.Mutation == MutationKind.DeleteRange ? reader.Value : default);
                }
            }
        }
    }
}
