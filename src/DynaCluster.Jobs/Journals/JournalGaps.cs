using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Journals;

/// <summary>Compares the gaps in the groups' journals with those that a recovery window lists.</summary>
internal static class JournalGaps
{
    /// <returns>The change that adds the missing gap to the table's window; null if none is missing.</returns>
    public static WindowChange? FindUnlisted(TableDefinition table, IEnumerable<JournalState?> groups)
        => table.RecoveryWindow is { Since: > 0 } window
            && groups.OfType<JournalState>().Where(one => one.GapTime > window.ContinuousSince).ToArray()
                is [_, ..] gaps
            ? new()
            {
                TableName = table.Name,
                Table = table.Id,
                GapTime = gaps.Max(static one => one.GapTime),
                GapFrom = gaps.Min(static one => one.GapFrom),
            }
            : null;
}
