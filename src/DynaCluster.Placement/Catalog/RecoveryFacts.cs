using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>What follows from the catalog about the archive and a table's point-in-time recovery.</summary>
public static class RecoveryFacts
{
    public static IEnumerable<NodeDefinition> StorageNodes(IEnumerable<NodeDefinition> nodes)
        => nodes.Where(static node => node is { Storage: true, State: NodeState.Active })
            .OrderBy(static node => node.Id);

    /// <summary>The id of the cluster's archive: the one in use, or else the one that the first node reports.</summary>
    public static ulong ArchiveIdOf(RecoveryState state, IEnumerable<NodeDefinition> nodes) => state.ArchiveId != 0
        ? state.ArchiveId
        : StorageNodes(nodes).Select(node => ReportOf(state, node.Id)?.ArchiveId ?? 0).FirstOrDefault(id => id != 0);

    public static ArchiveReport? ReportOf(RecoveryState state, ulong node)
        => state.Reports.FirstOrDefault(report => report.Node == node);

    /// <returns>Why the node cannot use the cluster's archive; null if it has seen it, even if it is unreachable now.
    /// </returns>
    public static string? ProblemOf(RecoveryState state, ulong archiveId, ulong node) => ReportOf(state, node) switch
    {
        null => "it has not checked its archive yet",
        { ArchiveId: 0 } report => report.Problem,
        { } report => report.ArchiveId == archiveId ? null : "it has a different archive",
    };

    /// <returns>The error for a request that needs the archive; null if all storage nodes share one.</returns>
    public static ApiError? CheckArchive(RecoveryState state, IReadOnlyCollection<NodeDefinition> nodes)
    {
        ulong id = ArchiveIdOf(state, nodes);
        return StorageNodes(nodes).Where(static node => node.Evacuation != Evacuation.Away).Select(node
            => ProblemOf(state, id, node.Id) is { } problem
            ? ApiErrors.BackupsUnavailable(
                $"node {node.Id} cannot use the cluster's archive ({problem.TrimEnd('.')}). All storage nodes "
                + "need the same --archive, a shared directory or s3://BUCKET/PREFIX, and the permissions or "
                + "credentials to write to it")
            : null).OfType<ApiError>().FirstOrDefault();
    }

    /// <returns>EarliestRestorableDateTime in Unix milliseconds; 0 if the first base copy has not started.</returns>
    public static long EarliestMs(TableDefinition table, DateTimeOffset now) => table.RecoveryWindow is { Since: > 0 }
        ? Math.Max(
            HybridTime.CeilingMilliseconds(table.RecoveryWindow.Since),
            now.AddDays(-table.RecoveryPeriodDays).ToUnixTimeMilliseconds())
        : 0;

    /// <summary>The earliest time from which the journal is complete up to now, in Unix milliseconds.</summary>
    public static long ContinuousMs(TableDefinition table, DateTimeOffset now)
        => Math.Max(EarliestMs(table, now), HybridTime.CeilingMilliseconds(table.RecoveryWindow?.ContinuousSince ?? 0));

    /// <returns>LatestRestorableDateTime in Unix milliseconds, given how far the journals are archived.</returns>
    public static long LatestMs(TableDefinition table, long archivedMs)
        => table.RecoveryWindow?.OpenGap is { } gap ? HybridTime.Milliseconds(gap.From) : archivedMs;

    /// <returns>The error if the time is in a gap of the table's window; otherwise null.</returns>
    public static ApiError? CheckGaps(TableDefinition table, long timeMs, bool isExport)
        => table.RecoveryWindow.FindGap(HybridTime.Of(timeMs)) is { } gap
            ? ApiErrors.RecoveryTimeInGap(
                isExport, HybridTime.Milliseconds(gap.From), HybridTime.CeilingMilliseconds(gap.Until))
            : null;

    /// <summary>Checks a time to restore or export. Any time up to the present is accepted, because the job waits until
    /// the journal reaches it.</summary>
    /// <param name="requestedMs">0 for the latest time.</param>
    /// <returns>The time to use, in Unix milliseconds.</returns>
    public static Outcome<long> CheckTime(TableDefinition table, long requestedMs, DateTimeOffset now, bool isExport)
    {
        if (table.RecoveryWindow is null)
        {
            return ApiErrors.RecoveryUnavailable(table.Name);
        }

        const int Second = 1000;
        long earliest = EarliestMs(table, now);
        long latest = Math.Max(earliest, now.ToUnixTimeMilliseconds() + 1); // includes the current millisecond

        // Clients round a time down to seconds, and their clocks may be slightly ahead.
        long time = Math.Max(requestedMs, earliest);
        return requestedMs == 0 ? latest
            : earliest == 0 || requestedMs <= earliest - Second || requestedMs > latest + Second
                ? ApiErrors.InvalidRecoveryTime(isExport, earliest == 0 ? latest : earliest, latest)
            : CheckGaps(table, time, isExport) is { } gap ? gap
            : time;
    }

    /// <returns>The error unless the table's journal can be read now.</returns>
    public static ApiError? CheckJournal(TableDefinition table)
        => table.RecoveryPeriodDays == 0 ? ApiErrors.JournalMissing(table.Name)
        : table.RecoveryWindow is not { CopiedAtMs: > 0 } ? ApiErrors.JournalIncomplete(table.Name)
        : null;

    /// <returns>The error unless the journal has the whole window, and a rewind is exact for the table.</returns>
    public static ApiError? CheckRewind(TableDefinition table, RewindJob window, DateTimeOffset now)
    {
        (long earliest, long latest) = (ContinuousMs(table, now), now.ToUnixTimeMilliseconds() + 1);
        return table.Global?.Ownership is not null || table.IsReadOnly ? ApiErrors.RewindOfStrongTable
            : CheckJournal(table) is { } error ? error
            : window.FromMs >= window.ToMs ? ApiErrors.WindowEmpty
            : window.FromMs < earliest || window.ToMs > latest ? ApiErrors.WindowNotRecorded(earliest, latest)
            : null;
    }

    /// <summary>The draft of a table that is restored from this one. It has the keys, indexes, capacity and encryption
    /// settings, which are what DynamoDB restores.</summary>
    public static TableDefinition DraftOf(TableDefinition source, string name)
    {
        source = source.AsHere();
        return new TableDefinition
        {
            Name = name,
            PartitionKey = source.PartitionKey.Clone(),
            SortKey = source.SortKey?.Clone(),
            BillingMode = source.BillingMode,
            ReadCapacityUnits = source.ReadCapacityUnits,
            WriteCapacityUnits = source.WriteCapacityUnits,
            MaxReadRequestUnits = source.MaxReadRequestUnits,
            MaxWriteRequestUnits = source.MaxWriteRequestUnits,
            Encryption = source.Encryption is null ? null : new TableEncryption { KmsKey = source.KmsKeyHere() },
            LocalIndexes = { source.LocalIndexes.Select(static index => index.Clone()) },
            GlobalIndexes =
            {
                source.GlobalIndexes.Where(static index => index.Status != IndexStatus.Deleting).Select(
                    static index => new GlobalIndexDefinition
                    {
                        Name = index.Name,
                        PartitionKey = { index.PartitionKey.Select(static key => key.Clone()) },
                        SortKey = { index.SortKey.Select(static key => key.Clone()) },
                        Projection = index.Projection,
                        NonKeyAttributes = { index.NonKeyAttributes },
                        Vector = index.Vector?.Clone(),
                        ReadCapacityUnits = index.ReadCapacityUnits,
                        WriteCapacityUnits = index.WriteCapacityUnits,
                        MaxReadRequestUnits = index.MaxReadRequestUnits,
                        MaxWriteRequestUnits = index.MaxWriteRequestUnits,
                    }),
            },
        };
    }
}
