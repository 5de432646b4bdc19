namespace DynaCluster.Protocol;

/// <summary>The recovery history of a deleted table. The record of its system backup describes it.</summary>
/// <param name="EarliestMs">Unix time, like <paramref name="LatestMs"/>.</param>
public sealed record DeletedHistory(Job Backup, long EarliestMs, long LatestMs)
{
    private const int CounterBits = 16; // of a hybrid time

    public TableDefinition Table => Backup.Table;

    public long ExpiresAtMs => LatestMs + (Table.RecoveryPeriodDays * TimeSpan.MillisecondsPerDay);

    /// <summary>An unfinished system backup keeps the files of the history even if it does not promise that.</summary>
    /// <returns>Null if the job is no system backup with a history, or the history has expired at that time.</returns>
    public static DeletedHistory? Of(Job job, long nowMs)
    {
        if (job is not ({ Backup.IsSystem: true, Phase: JobPhase.Running }
            or { Backup.KeepsHistory: true, Phase: JobPhase.Completed })
            || job.Table.RecoveryWindow is not { HasCopy: true } window)
        {
            return null;
        }

        long earliest = Math.Max(
            (long)((window.Since + ushort.MaxValue) >> CounterBits),
            nowMs - (job.Table.RecoveryPeriodDays * TimeSpan.MillisecondsPerDay));
        DeletedHistory history = new(job, earliest, (long)(job.Time >> CounterBits));
        return nowMs <= history.ExpiresAtMs ? history : null;
    }

    public static IEnumerable<DeletedHistory> Of(IEnumerable<Job> jobs, long nowMs)
        => jobs.Select(job => Of(job, nowMs)).OfType<DeletedHistory>();
}
