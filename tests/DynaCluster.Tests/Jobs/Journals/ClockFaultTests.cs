using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Model.Time;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Tests.Jobs.Journals;

/// <summary>Backups and restores after a single server's clock was wrong for a while.</summary>
public sealed class ClockFaultTests
{
    private const double Year = 365 * 86400;

    [Theory]
    [InlineData(Year)]
    [InlineData(120)]
    public void Restores_and_backups_have_every_write_within_a_minute(double ahead) => RecoveryBed.Run(async bed =>
    {
        await bed.ProtectAsync();
        await WriteAcrossFaultAsync(bed, ahead);
        long begun = bed.Cluster.World.Now;
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync(await bed.BackUpAsync()));
        Assert.InRange(bed.Cluster.World.Now - begun, 0, TimeSpan.TicksPerMinute);
    });

    [Fact]
    public void A_time_before_the_fault_stays_exact_and_one_after_it_is_rejected() => RecoveryBed.Run(async bed =>
    {
        await bed.ProtectAsync();
        await bed.FillAsync(7);
        await bed.PassAsync(0.1);
        (PointInTime before, SortedDictionary<string, string> items) = (PointNow(bed), await bed.ReadAsync());
        await bed.PassAsync(4);
        await bed.RestartAsync(Year);
        await bed.FillAsync(8);
        await bed.PassAsync(1);
        PointInTime during = PointNow(bed);
        await bed.RestartAsync();
        await bed.RestoreAsync();
        Assert.Equal(items, await bed.Client.ReadAsOfAsync(before));
        Assert.Contains(
            "--inexact",
            (await Assert.ThrowsAsync<ArchiveDamagedException>(() => bed.Client.ReadAsOfAsync(during))).Message);
    });

    [Fact]
    public void A_window_that_began_in_the_future_starts_again_and_loses_its_copy() => RecoveryBed.Run(async bed =>
    {
        await bed.RestartAsync(Year);
        await bed.ProtectAsync();
        await WriteAcrossFaultAsync(bed, Year);
        Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
        Assert.InRange(bed.Table.RecoveryWindow.Since, 1UL, PointNow(bed).Time);
        await bed.AgeAsync(TimeSpan.FromDays(2));
        await bed.PassAsync(10);
        Assert.All(
            bed.FilesWith("/copies/"),
            file => Assert.InRange(
                JobId.Parse(JobKind.BaseCopy, file.Split('/')[^2])!.CreatedAtMs, 0,
                HybridTime.Milliseconds(PointNow(bed).Time) + (3 * TimeSpan.MillisecondsPerDay)));
    });

    [Theory]
    [InlineData(50, false)]
    [InlineData(40 * 86400, true)]
    public void After_a_clock_was_behind_an_earlier_time_is_exact_or_rejected(double behind, bool isExact)
        => RecoveryBed.Run(
            async bed =>
            {
                await bed.ProtectAsync();
                await bed.FillAsync(7);
                await bed.PassAsync(55);
                (PointInTime before, SortedDictionary<string, string> items) = (PointNow(bed), await bed.ReadAsync());
                await bed.PassAsync(4);
                await bed.RestartAsync(-behind);
                await bed.FillAsync(8, count: 30);
                await bed.PassAsync(10);
                await bed.RestartAsync();
                await bed.PassAsync(10);
                Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
                if (isExact)
                {
                    Assert.Equal(items, await bed.Client.ReadAsOfAsync(before));
                }
                else
                {
                    await Assert.ThrowsAsync<ArchiveDamagedException>(() => bed.Client.ReadAsOfAsync(before));
                }
            },
            NodeForms.Real with
            {
                Backups = new() { Jobs = new BackupForms().Jobs with { VerifyInterval = TimeSpan.FromDays(7) } },
            });

    [Fact]
    public void Stream_records_survive_a_clock_that_was_behind() => RecoveryBed.Run(
        async bed =>
        {
            await bed.Client.ChangeAsync(
                RowTable.CreateIndexed("streamed"),
                static catalog => catalog.Find("streamed")?.Definition.Status == TableStatus.Active);
            RowTable table = new(bed.Catalog.Find("streamed")!.Definition, bed.Catalog.Map!);
            Connection connection = new(bed.Cluster.World, bed.Cluster, site: 0);
            foreach (int skew in (int[])[0, -40 * 86400, -40 * 86400, -40 * 86400, 0])
            {
                await bed.RestartAsync(skew);
                await bed.PassAsync(1);
                await connection.WriteAsync(table.Put(new RowKey("key", 0), bed.Cluster.World.Now));
            }

            await bed.PassAsync(5);
            uint group = bed.Catalog.Map!.OwnerOf(RowTable.HashOf("key")).Group;
            using IStorageCursor kept =
                bed.Cluster.Copy(group)!.State.OpenCursor(ColumnFamily.Changes, default, default, reverse: false);
            Assert.Equal(5, Enumerable.Range(0, 10).Count(_ => kept.MoveNext()));
        },
        NodeForms.Real with { Streams = new() { KeepingPause = TimeSpan.FromMilliseconds(100) } });

    [Fact]
    public void A_scheduled_backup_from_the_future_neither_stops_nor_displaces_later_ones()
        => RecoveryBed.Run(async bed =>
        {
            await bed.RestartAsync(Year);
            BackupSchedule schedule = new() { IntervalMs = TimeSpan.MillisecondsPerHour, Keep = 1 };
            await bed.Client.AskAsync(
                new JobRequest { Schedule = new() { TableName = RecoveryBed.Name, Schedule = schedule } });
            await bed.Client.UntilAsync(catalog => bed.Table.BackupSchedule?.LastAtMs > 0 && catalog.Jobs.Count == 0);
            await bed.RestartAsync();
            await bed.PassAsync(10);
            Job kept = Assert.Single(await bed.ListAsync(JobKind.Backup));
            Assert.Equal(JobPhase.Completed, kept.Phase);
            Assert.InRange(kept.Time, 1UL, PointNow(bed).Time);
        });

    private static PointInTime PointNow(RecoveryBed bed)
        => new(bed.Catalog.Recovery.Timeline, bed.Table, HybridTime.Of(bed.Cluster.World.Time.GetUtcNow()));

    private static async Task WriteAcrossFaultAsync(RecoveryBed bed, double ahead)
    {
        await bed.FillAsync(1, count: 30);
        await bed.RestartAsync(ahead);
        await bed.FillAsync(2, count: 20);
        await bed.PassAsync(2);
        await bed.RestartAsync();
        await bed.FillAsync(3, count: 10);
    }
}
