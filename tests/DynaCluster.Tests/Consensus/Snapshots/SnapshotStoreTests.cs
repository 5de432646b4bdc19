using DynaCluster.Consensus.Snapshots;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Consensus.Snapshots;

public sealed class SnapshotStoreTests
{
    [Fact]
    public void The_snapshots_of_an_earlier_process_are_deleted_and_nothing_else()
    {
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder["shelf/old"]);
        Directory.CreateDirectory(folder["groups"]);

        using SnapshotStore store = new(
            Guid.Empty, folder["shelf"], TimeProvider.System, new TransferThrottle(long.MaxValue, TimeProvider.System));

        Assert.Equal((false, true), (Directory.Exists(folder["shelf/old"]), Directory.Exists(folder["groups"])));
    }
}
