using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Maintenance;

public sealed class DefaultProtectionTests
{
    [Fact]
    public void New_and_restored_tables_are_protected_and_existing_ones_are_not() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1);
        Assert.Null(await SetAsync(bed, DefaultProtection.Standard));

        await CreateAsync(bed, "created");
        await bed.RestoreAsync(await bed.BackUpAsync());

        foreach (string name in (string[])["created", "target-1"])
        {
            await bed.Client.UntilAsync(catalog => catalog.Find(name)!.Definition.RecoveryWindow?.CopiedAtMs > 0);
            TableDefinition table = bed.Catalog.Find(name)!.Definition;
            Assert.Equal((35, 7), (table.RecoveryPeriodDays, table.BackupSchedule.Keep));
        }

        Assert.Equal((0, null), (bed.Table.RecoveryPeriodDays, bed.Table.BackupSchedule));
        Assert.Equal(await bed.ReadAsync(), await bed.Client.ReadRestoredAsync(
            await bed.Client.BeginRestoreAsync(bed.Catalog.Find("target-1")!.Definition, "again", null)));
        Assert.Null(await SetAsync(bed, new DefaultProtection()));
        Assert.Equal(0, (await CreateAsync(bed, "plain")).RecoveryPeriodDays);
    });

    [Fact]
    public void The_first_scheduled_backup_is_made_after_one_interval() => RecoveryBed.Run(async bed =>
    {
        await SetAsync(bed, DefaultProtection.Standard);
        await CreateAsync(bed, "created");

        await bed.PassAsync(5);
        Assert.Empty(await bed.ListAsync(JobKind.Backup));
        await bed.AgeAsync(TimeSpan.FromHours(25));

        Assert.Equal("created", Assert.Single(await bed.ListAsync(JobKind.Backup)).Table.Name);
    });

    [Fact]
    public void A_table_that_is_created_while_the_archive_is_down_is_protected_later() => RecoveryBed.Run(async bed =>
    {
        await SetAsync(bed, DefaultProtection.Standard);
        bed.Archive.IsUnreachable = true;
        await bed.PassAsync(6);

        Assert.Equal(0, (await CreateAsync(bed, "created")).RecoveryWindow?.CopiedAtMs ?? 0);
        bed.Archive.IsUnreachable = false;

        await bed.Client.UntilAsync(static one => one.Find("created")!.Definition.RecoveryWindow?.CopiedAtMs > 0);
    });

    [Fact]
    public void Invalid_settings_are_rejected() => RecoveryBed.Run(async bed =>
    {
        DefaultProtection standard = DefaultProtection.Standard;

        Assert.Equal(
            ApiErrors.RecoveryPeriodInvalid.Message, await SetAsync(bed, new(standard) { RecoveryPeriodDays = 36 }));
        Assert.Equal(ApiErrors.ScheduleInvalid.Message, await SetAsync(bed, new(standard) { Schedule = null }));
        Assert.Null(bed.Catalog.Cluster.DefaultProtection);
    });

    /// <returns>The error.</returns>
    private static async Task<string?> SetAsync(RecoveryBed bed, DefaultProtection protection)
        => (await bed.Client.AskAsync(new JobRequest { DefaultProtection = protection })).Error?.Message;

    private static async Task<TableDefinition> CreateAsync(RecoveryBed bed, string name)
        => (await bed.Client.ChangeAsync(
            new CatalogRequest { CreateTable = new CreateTableChange { Draft = NodeItems.Draft(name) } },
            catalog => catalog.Find(name)?.Definition.Status == TableStatus.Active)).Find(name)!.Definition;
}
