using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Engines;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Node.Hosting;

/// <summary>A lone node with states in memory, and logs that the test makes.</summary>
internal sealed class ManualNode(Func<ReplicaIdentity, Membership?, ReplicatedState, IReplicatedLog> openLog)
    : IReplicaStorage
{
    public CatalogView Catalog { get; init; } = new();

    public Func<ClusterParts, ClusterParts> Adjust { get; init; } = static cluster => cluster;

    public NodeParts Parts(TimeProvider time) => new()
    {
        Cluster = Adjust(LoneNode.Connect(Catalog, time, new(), FreeSpace.Unlimited, NullLogger.Instance)),
        Storage = this,
        Supply = null,
        Rows = null,
        Clock = new(time, Limits.ClockOffsetMax, Limits.DeletionDelayMax) { IsCompared = false },
        Time = time,
        Random = new Random(1),
        Logging = NullLoggerFactory.Instance,
        Failed = static fault => Assert.Fail(fault.ToString()),
    };

    public IStorageEngine OpenEngine(ReplicaIdentity replica, bool isDamaged) => new MemoryEngine();

    public IReplicatedLog OpenLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state)
        => openLog(replica, founding, state);

    public Task<bool> CreateChildAsync(ChildReplica child) => throw new NotSupportedException();

    public Task PaceCheckAsync(int bytes, CancellationToken token) => Task.CompletedTask;
}
