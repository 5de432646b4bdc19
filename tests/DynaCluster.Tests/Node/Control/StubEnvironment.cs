using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Time;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Links;
using DynaCluster.Storage.Disks;
using DynaCluster.Tests.Node.Cluster;
using Microsoft.Extensions.Logging.Abstractions;

namespace DynaCluster.Tests.Node.Control;

/// <summary>The environment for a test of one part of a cluster member.</summary>
internal sealed class StubEnvironment(Func<string, IClusterPeer> peers) : INodeEnvironment
{
    public FreeSpace Space { get; init; } = FreeSpace.Unlimited;

    public CatalogCopyFile? CatalogCopy { get; init; }

    public NodeLinks? Links { get; init; }

    public int Restarts { get; private set; }

    public DiskProbe Probe { get; } =
        new(static () => Task.CompletedTask, static () => default, TimeProvider.System, static _ => { })
        {
            IsNeeded = static () => false,
        };

    public SnapshotStore Snapshots => throw new NotSupportedException();

    public RebuildPlan? Rebuild { get; private set; }

    public PeerDirectory ReplicaAddresses { get; } = new();

    public IEnumerable<ulong> LostLinks => [];

    public MemberContext Member(NodeDefinition self, CatalogView catalog, TimeProvider time) => new(
        ServedMember.Cluster, self,
        new NodeClock(time, Limits.ClockOffsetMax, Limits.DeletionDelayMax) { IsCompared = true },
        NullLogger.Instance, static (message, cause) => Assert.Fail($"{message} {cause}"))
    {
        Environment = this,
        Ledger = new(new StoredRuns(), 1, static _ => Task.CompletedTask),
        Seeds = [],
        Groups = new(),
        Elasticity = new(),
        Site = "",
        HoldsLevel = false,
        Replicas = new(catalog),
    };

    public NodeHost OpenHost(ClusterParts cluster, ILeaderFitness fitness) => throw new NotSupportedException();

    public CatalogCopy? LoadCatalog() => CatalogCopy!.Load();

    public void SaveCatalog(CatalogCopy copy) => CatalogCopy!.Save(copy);

    public void PlanRebuild(RebuildPlan plan) => Rebuild = plan;

    public void EndRebuild() => throw new NotSupportedException();

    public Task ListenAsync() => throw new NotSupportedException();

    public IClusterPeer Peer(string address) => peers(address);

    public Task SetLinksAsync(IReadOnlyDictionary<ulong, string> addresses) => Links!.SetAsync(addresses);

    public IPartitionChannel? LinkTo(ulong node, ulong relay) => throw new NotSupportedException();

    public void NoteAdmitted() => throw new NotSupportedException();

    public void NoteAccepted() => throw new NotSupportedException();

    public NodeStatus Complete(NodeStatus status) => throw new NotSupportedException();

    public void Restart() => Restarts++;
}
