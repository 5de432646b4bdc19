using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Journals;

/// <summary>Idle tables and old files cause no requests.</summary>
public sealed class ArchiveCostTests
{
    private const int Tables = 12;

    [Fact]
    public void A_journal_file_reads_only_the_tables_that_have_changed() => Run(verifySeconds: 1000, async bed =>
    {
        HashSet<uint> read = [];
        bed.Sent = request => read.UnionWith(request is JournalRequest { Read: { } one } ? [one.Table] : []);
        await bed.FillAsync(1);
        await bed.PassAsync(2);

        Assert.Equal([bed.Table.Id], read);
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
    });

    [Fact]
    public void Markers_that_wait_together_end_one_file() => Run(verifySeconds: 1000, async bed =>
    {
        bed.Rejects = static request => request is JournalRequest;
        await bed.PassAsync(0.5);
        await bed.FillAsync(1);
        int before = bed.FilesWith("/journal/1/").Length;
        for (int marker = 0; marker < 10; marker++)
        {
            await bed.MarkAsync(1);
        }

        bed.Rejects = static _ => false;
        await bed.PassAsync(2);

        Assert.InRange(bed.FilesWith("/journal/1/").Length - before, 1, 5);
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
    });

    [Fact]
    public void Sweeps_do_not_read_the_manifests_of_idle_tables_again() => Run(verifySeconds: 1000, async bed =>
    {
        int reads = 0;
        bed.Archive.Called = (verb, key) => reads += verb == "GET" && key.Contains("/copies/") ? 1 : 0;
        await bed.PassAsync(20);

        Assert.Equal(0, reads);
    });

    [Fact]
    public void Verifications_share_the_journal_files_and_still_find_a_damaged_one() => Run(70, async bed =>
    {
        async Task VerifyAsync()
        {
            long nowMs = bed.Cluster.World.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await bed.PassAsync(70);
            await bed.Client.UntilAsync(catalog => catalog.Jobs.Count == 0
                && catalog.Tables.All(table => table.Definition.RecoveryWindow.CopiedAtMs > nowMs));
        }

        int reads = 0;
        bed.Archive.Called = (verb, key) => reads += verb == "GET" && key.Contains("/journal/") ? 1 : 0;
        await VerifyAsync();
        Assert.InRange(reads, 1, Tables / 2 * bed.FilesWith("/journal/").Length);
        Assert.All(bed.Catalog.Tables, static table => Assert.Empty(table.Definition.RecoveryWindow.Mismatch));

        await bed.PassAsync(10);
        bed.Archive.Files[bed.FilesWith("/journal/1/")[^1]][^1] ^= 1;
        await VerifyAsync();
        Assert.All(bed.Catalog.Tables, static table => Assert.NotEmpty(table.Definition.RecoveryWindow.Mismatch));
    });

    [Fact]
    public void A_requested_verification_reads_the_files_that_another_has_just_read() => Run(1000, async bed =>
    {
        async Task<string> VerifyAsync(string table)
        {
            await bed.Service.BeginVerifyAsync(new() { LiveTable = table }, null, default);
            await bed.Client.UntilAsync(static catalog => catalog.Jobs.Count == 0);
            return bed.Catalog.Find(table)!.Definition.RecoveryWindow.Mismatch;
        }

        string file = bed.FilesWith("/journal/1/")[^1];
        await bed.PassAsync(5);
        Assert.Empty(await VerifyAsync("idle1"));
        bed.Archive.Files[file][^1] ^= 1;

        Assert.Contains(file, await VerifyAsync("idle2"));
    });

    [Fact]
    public void A_backup_across_a_reset_of_the_clock_fails_and_the_next_is_whole() => RecoveryBed.Run(async bed =>
    {
        await bed.RestartAsync(skewSeconds: 86_400);
        await bed.ProtectAsync();
        await bed.FillAsync(1);
        bed.Rejects = static request => request is ItemPageRequest;
        JobResponse begun = await bed.Client.BeginBackupAsync(RecoveryBed.Name);
        await bed.Client.UntilAsync(static catalog
            => catalog.Jobs.Any(static job => job is { Backup: not null, Phase: JobPhase.Running }));

        await bed.RestartAsync();
        await bed.PassAsync(1);
        await bed.FillAsync(2);
        bed.Rejects = static _ => false;

        Job backup = await bed.Client.WaitAsync(begun);
        Assert.Equal(JobPhase.Failed, backup.Phase);
        Assert.Contains("clock", backup.FailureMessage);
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(await bed.BackUpAsync()));
    });

    private static void Run(int verifySeconds, Func<RecoveryBed, Task> scenario)
    {
        BackupForms backups = new();
        backups = backups with
        {
            Jobs = backups.Jobs with { VerifyInterval = TimeSpan.FromSeconds(verifySeconds) },
        };
        RecoveryBed.Run(
            async bed =>
            {
                await bed.ProtectAsync();
                foreach (string name in Enumerable.Range(1, Tables - 1).Select(static number => $"idle{number}"))
                {
                    await bed.Client.ChangeAsync(
                        new CatalogRequest { CreateTable = new CreateTableChange { Draft = NodeItems.Draft(name) } },
                        catalog => catalog.Find(name)?.Definition.Status == TableStatus.Active);
                    await bed.ProtectAsync(name);
                }

                await bed.PassAsync(5);
                await scenario(bed);
            },
            NodeForms.Real with { Backups = backups });
    }
}
