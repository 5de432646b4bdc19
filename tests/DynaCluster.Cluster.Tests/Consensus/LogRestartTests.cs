using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Log;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Consensus;

/// <summary>The log after an end between a write and its sync, and a power loss after the next start.</summary>
public sealed class LogRestartTests
{
    private const uint Group = 1;

    [Theory]
    [InlineData(1)]
    [InlineData(300)] // in the second segment
    public async Task Hazard11_What_a_start_finds_is_on_the_disk_before_it_counts(int entries)
    {
        await using RunFolder run = await RunFolder.CreateAsync();
        LoopDisk disk = await TestDisk.MountAsync(run, mebibytes: 128);
        string folder = Path.Combine(disk.Path, "log");
        using (SegmentLogStore store = SegmentLogStore.Open(folder))
        {
            await AppendAsync(store, 1, entries - 1);
        }

        using (SegmentLogStore killed = SegmentLogStore.Open(folder, sync: false))
        {
            await AppendAsync(killed, entries, entries);
        }

        using (SegmentLogStore started = SegmentLogStore.Open(folder))
        {
            Assert.Equal(entries, started.Recover(Group).Last);
            disk.CutPower();
        }

        await disk.RestoreAsync();
        using SegmentLogStore again = SegmentLogStore.Open(folder);
        Assert.Equal(entries, again.Recover(Group).Last);
    }

    private static async Task AppendAsync(SegmentLogStore store, long first, long last)
    {
        for (long index = first; index <= last; index++)
        {
            LogBatch batch = new();
            LogEntry entry = new(index, 1, LogEntryKind.Application, new byte[64 * 1024]);
            batch.Append(Group, index, LogRecord.Create(Group, entry));
            await store.CommitAsync(batch);
        }
    }
}
