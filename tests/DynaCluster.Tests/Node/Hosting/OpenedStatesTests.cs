using DynaCluster.Consensus;
using DynaCluster.Node.Hosting;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Node.Hosting;

public sealed class OpenedStatesTests
{
    private static readonly ReplicaIdentity s_replica = new(Guid.Empty, 1, 2);

    [Fact]
    public void A_failure_is_thrown_once_to_the_replica_that_it_concerns()
    {
        using OpenedStates states = new();
        states.Add(s_replica, static () => throw new IOException("the disk"));
        Assert.Null(states.Take(s_replica with { Group = 2 }));
        Assert.Equal("the disk", Assert.Throws<IOException>(() => states.Take(s_replica)).Message);
        Assert.Null(states.Take(s_replica));
    }

    [Fact]
    public void A_state_that_no_replica_took_is_closed()
    {
        using TemporaryFolder folder = new();
        using RocksResources resources = new(1 << 20, 1 << 20);
        RocksEngine Open() => RocksEngine.Open(resources, folder["group"], new GroupIdentity("cluster", 1, 2));
        using (OpenedStates states = new())
        {
            states.Add(s_replica, Open);
            Assert.Throws<FolderRefusedException>(Open);
        }

        Open().Dispose();
    }
}
