using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>Gives the table of a <see cref="RecoveryBed"/> an incremental schedule.</summary>
internal static class IncrementBed
{
    /// <summary>Nothing is verified or copied again unless a test lets days pass.</summary>
    public static NodeForms Forms { get; } = NodeForms.Real with
    {
        DataGroups = 2,
        Backups = new() { Jobs = new BackupForms().Jobs with { VerifyInterval = TimeSpan.FromDays(7) } },
    };

    /// <summary>Runs a scenario on a table of 20 items, whose schedule has made its first backup.</summary>
    public static void Run(int keep, Func<RecoveryBed, Job, Task> scenario) => RecoveryBed.Run(
        async bed =>
        {
            await bed.FillAsync(1);
            await scenario(bed, await bed.ScheduleAsync(keep));
        },
        Forms);

    /// <returns>The first backup.</returns>
    public static async Task<Job> ScheduleAsync(this RecoveryBed bed, int keep)
    {
        await bed.Client.ProtectAsync(RecoveryBed.Name, days: 35);
        await bed.Client.UntilAsync(_ => bed.Table.RecoveryWindow.CopiedAtMs > 0);
        Assert.Null((await bed.Client.AskAsync(Schedule(keep))).Error);
        await bed.Client.UntilAsync(_ => bed.Table.BackupSchedule?.LastAtMs > 0);
        return await bed.Client.WaitAsync(new JobResponse { Job = (await bed.ListAsync(JobKind.Backup))[^1] });
    }

    /// <summary>Its interval never passes in a test.</summary>
    public static JobRequest Schedule(int keep, bool isIncremental = true) => new()
    {
        Schedule = new ScheduleChange
        {
            TableName = RecoveryBed.Name,
            Schedule = new BackupSchedule
            {
                IntervalMs = 300 * TimeSpan.MillisecondsPerDay,
                Keep = keep,
                IsIncremental = isIncremental,
            },
        },
    };

    /// <summary>Makes the schedule's next backup, and checks that it has the table's items.</summary>
    public static async Task<Job> NextAsync(this RecoveryBed bed)
    {
        DateTimeOffset now = bed.Cluster.World.Time.GetUtcNow() + bed.Node.Skew;
        Job job = new()
        {
            Id = JobId.Create(JobKind.Backup, now, bed.Cluster.World.Random),
            Table = new TableDefinition { Name = RecoveryBed.Name, BackupSchedule = bed.Table.BackupSchedule },
            Backup = new BackupJob { Name = "scheduled", IsScheduled = true },
        };
        job = await bed.Client.WaitAsync(await bed.Client.AskAsync(new JobRequest { Begin = new() { Job = job } }));
        Assert.Equal((JobPhase.Completed, ""), (job.Phase, job.FailureMessage));
        SortedDictionary<string, string> items = await bed.ReadAsync();
        Assert.Equal(items, await bed.Client.ReadBackupAsync(job));
        Assert.Equal(items.Count, job.Items);
        return job;
    }

    public static string[] FullFilesOf(this RecoveryBed bed, Job backup)
        => bed.FilesWith($"{backup.Backup.FindFullDirectory(backup.Directory)}/");

    /// <summary>Lets the backups expire, and a sweep begin after that and end.</summary>
    public static Task SweepAsync(this RecoveryBed bed) => bed.PassAsync(7);

    /// <summary>The available backups that are marked as damaged.</summary>
    public static async Task<JobId[]> ListDamagedAsync(this RecoveryBed bed)
    {
        BackupVerdicts verdicts = new(await bed.Client.ListAsync(JobKind.Verify, RecoveryBed.Name));
        return [.. (await bed.ListAsync(JobKind.Backup)).Where(job => verdicts.FindDamage(job) is not null)
            .Select(static job => job.Id)];
    }
}
