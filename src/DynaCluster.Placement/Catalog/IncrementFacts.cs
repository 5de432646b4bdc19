using DynaCluster.Protocol;

namespace DynaCluster.Placement.Catalog;

/// <summary>What follows from the catalog about incremental backups.</summary>
public static class IncrementFacts
{
    public const string HalfChanged = "Half of the table has changed.";

    /// <param name="parts">All parts of an incremental backup, when they are done.</param>
    /// <returns>Null if their changes become the backup.</returns>
    public static string? FindReasonForFull(IReadOnlyList<JobPart> parts)
        => parts.FirstOrDefault(static part => part.FullReason.Length > 0)?.FullReason
            ?? (ReachesHalf(parts.Sum(static part => part.ChangedItems), parts.Sum(static part => part.Items))
                || ReachesHalf(parts.Sum(static part => part.ChangedBytes), parts.Sum(static part => part.Bytes))
                ? HalfChanged
                : null);

    public static bool ReachesHalf(long changed, long all) => changed > 0 && 2 * changed >= all;
}
