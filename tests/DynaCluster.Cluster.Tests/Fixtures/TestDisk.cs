using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Fixtures;

internal static class TestDisk
{
    /// <summary>A disk that the folder takes away. Skips the test, with the reason, where there are none.</summary>
    public static async Task<LoopDisk> MountAsync(RunFolder folder, int mebibytes, string name = "test")
    {
        (LoopDisk? disk, string reason) = await LoopDisk.TryCreateAsync(folder, name, mebibytes);
        Assert.SkipUnless(disk is not null, reason);
        return disk;
    }
}
