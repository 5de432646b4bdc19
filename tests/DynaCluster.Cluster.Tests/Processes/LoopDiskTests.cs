using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Processes;

public sealed class LoopDiskTests
{
    [Fact]
    public async Task A_disk_that_a_killed_run_left_mounted_is_swept_away_with_its_device()
    {
        await using RunFolder killed = await RunFolder.CreateAsync();
        LoopDisk disk = await TestDisk.MountAsync(killed, mebibytes: 16);
        Assert.Contains(disk.Path, await Shell.MustAsync("cat /proc/self/mounts"), StringComparison.Ordinal);
        killed.Disown();
        await using RunFolder next = await RunFolder.CreateAsync();
        Assert.DoesNotContain(disk.Path, await Shell.MustAsync("cat /proc/self/mounts"), StringComparison.Ordinal);
        Assert.DoesNotContain(killed.Path, await Shell.MustAsync("losetup -a"), StringComparison.Ordinal);
        Assert.False(Directory.Exists(killed.Path));
    }
}
