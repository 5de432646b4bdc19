using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class IncrementRulesTests
{
    /// <summary>The previous backup began after the base copy that found the difference, so the window reaches it.
    /// </summary>
    [Theory]
    [InlineData(0, "")]
    [InlineData(999, "")]
    [InlineData(2500, "The archive has differed from the table.")]
    public void No_backup_continues_changes_from_a_journal_that_was_found_wrong(long differedAtMs, string reason)
    {
        static JobId IdAt(long ms) => JobId.Create(JobKind.Backup, DateTimeOffset.FromUnixTimeMilliseconds(ms), new(1));
        TableDefinition table = new()
        {
            Id = 1,
            Name = "rows",
            Recording = new(),
            RecoveryWindow = new() { Since = 1, CopiedAtMs = 1, DifferedAtMs = differedAtMs },
        };
        Job previous = new()
        {
            Id = IdAt(2000),
            Phase = JobPhase.Completed,
            Table = table,
            Directory = "timeline/backups/previous",
            Time = 3,
            Backup = new() { Full = IdAt(1000), StartTime = 2 },
        };
        Job job = new() { Id = IdAt(3000), Phase = JobPhase.Starting, Table = table };
        job.Backup = new() { Full = job.Id, IsScheduled = true };
        CatalogEdit edit = new(static _ => null);
        edit.Define(new ClusterDefinition());
        edit.Store(table);
        edit.Store(previous);
        edit.Store(job);
        edit.Store(new RecoveryState { OpenJobs = { job.Id }, Timeline = "timeline" });

        Job next = new(job) { Phase = JobPhase.Checking, Time = 4 };
        (next.Backup.Previous, next.Backup.Full) = (previous.Id, previous.Backup.Full);
        new JobRules(edit, DateTimeOffset.FromUnixTimeMilliseconds(3000), new Random(1))
            .Apply(new JobRequest { Note = new() { Id = job.Id, Phase = job.Phase, Next = next } });

        Job started = edit.FindJob(job.Id)!;
        Assert.Equal((reason, reason.Length == 0), (started.Backup.FullReason, started.Backup.IsIncremental));
    }
}
