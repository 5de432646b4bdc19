using DynaCluster.Cli.Moving;
using DynaCluster.Protocol;
using DynaCluster.Tests.Archive;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Services;

/// <summary>Which backups the restore of a whole timeline finds.</summary>
public sealed class LostBackupsTests
{
    [Fact]
    public void A_backup_of_an_earlier_timeline_is_restored() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1);
        await bed.BackUpAsync();
        await bed.ForkAsync();
        await LoseAsync(bed);
        JobsResponse begun = await bed.Service.BeginRestoreAsync(
            new() { Source = Assert.Single((await PlanAsync(bed)).Steps).Source, TargetName = "again" },
            null, null, default);
        Assert.Equal(20, (await bed.Client.WaitAsync(new JobResponse { Job = Assert.Single(begun.Jobs) })).Items);
    });

    [Theory]
    [InlineData("missing")]
    [InlineData("flipped")]
    public void An_older_backup_does_not_silently_replace_a_bad_one(string damage) => RecoveryBed.Run(async bed =>
    {
        (Job older, Job newer) = (await bed.BackUpAsync(), await bed.BackUpAsync());
        await LoseAsync(bed);
        ArchiveDamage.Apply(bed.Archive.Files, $"{newer.Directory}/backup.json", damage);
        RestorePlan plan = await PlanAsync(bed);
        Assert.Equal(older.Id, Assert.Single(plan.Steps).Source.Backup);
        Assert.Contains(newer.Id.Name, Assert.Single(plan.Outdated).Reason);
    });

    [Fact]
    public void A_protected_table_that_no_catalog_file_has_is_restored_from_its_backup() => RecoveryBed.Run(async bed =>
    {
        await bed.BackUpAsync();
        await bed.PassAsync(3);
        string catalogs = bed.Catalog.Recovery.Timeline + "/catalog/";
        KeyValuePair<string, byte[]>[] before = [.. bed.Archive.Files.Where(file => file.Key.Contains(catalogs))];
        await bed.Client.ChangeAsync(
            new() { CreateTable = new() { Draft = NodeItems.Draft("late") } },
            static catalog => catalog.Find("late")?.Definition.Status == TableStatus.Active);
        await bed.ProtectAsync("late");
        Job backup = await bed.Client.WaitAsync(await bed.Client.BeginBackupAsync("late"));
        await LoseAsync(bed);
        Array.ForEach(bed.FilesWith(catalogs), file => bed.Archive.Files.Remove(file));
        Array.ForEach(before, file => bed.Archive.Files.Add(file.Key, file.Value));

        Assert.Equal(backup.Id, (await PlanAsync(bed)).Steps.Single(step => step.Table.Name == "late").Source.Backup);
    });

    private static async Task LoseAsync(RecoveryBed bed)
    {
        await bed.PassAsync(3);
        await bed.ForkAsync();
    }

    private static async Task<RestorePlan> PlanAsync(RecoveryBed bed)
        => new((await bed.Service.ListLostAsync(default)).Clusters[^1], 0, []);
}
