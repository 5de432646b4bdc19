using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Backups;

/// <summary>The table has the value 1 at the earlier time, and the value 2 when it is deleted.</summary>
public sealed class DeletedHistoryTests
{
    [Fact]
    public void An_earlier_time_stays_restorable_for_the_recovery_period() => Run(async (bed, earlier, items, _) =>
    {
        await bed.AgeAsync(TimeSpan.FromHours(12));
        Assert.Equal(items, await RestoreAsync(bed, earlier));

        await bed.AgeAsync(TimeSpan.FromDays(2));
        Assert.NotEmpty((await BeginAsync(bed, earlier)).Refusal);
    });

    [Fact]
    public void The_user_chooses_among_the_tables_that_had_one_name() => Run(async (bed, earlier, items, backup) =>
    {
        await bed.Client.ChangeAsync(
            new CatalogRequest { CreateTable = new() { Draft = NodeItems.Draft(RecoveryBed.Name) } },
            static catalog => catalog.Find(RecoveryBed.Name)?.Definition.Status == TableStatus.Active);

        Assert.Contains(backup.Id.Name, (await BeginAsync(bed, earlier)).Refusal);
        Assert.Equal(items, await RestoreAsync(bed, new(earlier) { Deleted = backup.Id }));
    });

    [Fact]
    public void A_discarded_history_leaves_only_the_system_backup() => Run(async (bed, earlier, items, backup) =>
    {
        await bed.Client.AskAsync(new JobRequest { DiscardHistory = backup.Id });
        await bed.AgeAsync(TimeSpan.FromHours(3));

        Assert.NotEmpty((await BeginAsync(bed, earlier)).Refusal);
        Assert.Equal(items.Keys, (await bed.RestoreAsync(backup)).Keys);
    });

    [Fact]
    public void On_a_low_disk_a_table_whose_journal_was_given_up_is_dropped_and_keeps_its_archived_times()
        => RecoveryBed.Run(async bed =>
        {
            await bed.PrepareRewindAsync();
            await bed.PassAsync(2);
            ArchiveSelection earlier = new() { TableName = RecoveryBed.Name, TimeMs = await bed.MarkTimeAsync() };
            SortedDictionary<string, string> items = await bed.ReadAsync();
            await RestoreAsync(bed, earlier, "archived");
            bed.Archive.IsFull = true;
            await bed.FillAsync(2);
            bed.Node.IsDiskLow = true;
            await bed.Client.ChangeAsync(
                new CatalogRequest { DeleteTable = new() { Name = RecoveryBed.Name } },
                static catalog => catalog.Jobs.Any(job => job.Delay.Contains("discard journal")));

            foreach (uint group in bed.Cluster.DataGroups)
            {
                await bed.Client.AskAsync(new DiscardRequest { Group = group, Consumer = ChangeConsumer.Journal });
            }

            await bed.Client.UntilAsync(static catalog => catalog.Find(RecoveryBed.Name) is null);
            (bed.Archive.IsFull, bed.Node.IsDiskLow) = (false, false);
            Assert.Equal(items, await RestoreAsync(bed, earlier));
        });

    private static void Run(Func<RecoveryBed, ArchiveSelection, SortedDictionary<string, string>, Job, Task> scenario)
        => RecoveryBed.Run(async bed =>
        {
            await bed.PrepareRewindAsync();
            await bed.PassAsync(2);
            ArchiveSelection earlier = new() { TableName = RecoveryBed.Name, TimeMs = await bed.MarkTimeAsync() };
            SortedDictionary<string, string> items = await bed.ReadAsync();
            await bed.FillAsync(2);
            await scenario(bed, earlier, items, await bed.Client.WaitAsync(await bed.DeleteTableAsync()));
        });

    private static Task<JobsResponse> BeginAsync(RecoveryBed bed, ArchiveSelection source, string target = "restored")
        => bed.Service.BeginRestoreAsync(new() { Source = source, TargetName = target }, null, null, default);

    private static async Task<SortedDictionary<string, string>> RestoreAsync(
        RecoveryBed bed, ArchiveSelection source, string target = "restored")
    {
        JobsResponse begun = await BeginAsync(bed, source, target);
        Assert.Equal("", begun.Refusal);
        return await bed.Client.ReadRestoredAsync(new JobResponse { Job = begun.Jobs[0] });
    }
}
