using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Files;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Node.Control;

/// <summary>The disk, network and process on which a cluster member runs: real in <c>ClusterNode</c>, and simulated in
/// the simulator.</summary>
internal interface INodeEnvironment
{
    FreeSpace Space { get; }

    /// <summary>The member starts and stops it.</summary>
    DiskProbe Probe { get; }

    SnapshotStore Snapshots { get; }

    /// <summary>Null unless this node replaces the one whose data directory it has.</summary>
    RebuildPlan? Rebuild { get; }

    /// <summary>Where the Raft connections find other replicas.</summary>
    PeerDirectory ReplicaAddresses { get; }

    /// <summary>The nodes that requests cannot be forwarded to.</summary>
    IEnumerable<ulong> LostLinks { get; }

    /// <summary>Opens the replicas that the disk has, without starting them.</summary>
    NodeHost OpenHost(ClusterParts cluster, ILeaderFitness fitness);

    /// <returns>The saved copy of the catalog; null if there is no usable one.</returns>
    CatalogCopy? LoadCatalog();

    void SaveCatalog(CatalogCopy copy);

    /// <summary>Stores a plan durably for the next start, or throws an <see cref="IOException"/>.</summary>
    void PlanRebuild(RebuildPlan plan);

    void EndRebuild();

    /// <summary>Opens the node port until the member stops, and sets the node's address.</summary>
    Task ListenAsync();

    /// <returns>The node at an address.</returns>
    IClusterPeer Peer(string address);

    /// <summary>Replaces the addresses of the nodes that requests can be sent to, by node id.</summary>
    Task SetLinksAsync(IReadOnlyDictionary<ulong, string> addresses);

    /// <param name="relay">The node that forwards the requests; 0 to send them directly.</param>
    /// <returns>Null if the node or the relay is unknown.</returns>
    IPartitionChannel? LinkTo(ulong node, ulong relay);

    /// <summary>Called when the run records allow the node to open its replicas.</summary>
    void NoteAdmitted();

    /// <summary>Called when the catalog has accepted the node's announcement.</summary>
    void NoteAccepted();

    /// <summary>Adds what only the process knows, such as its load.</summary>
    NodeStatus Complete(NodeStatus status);

    /// <summary>Stops the node and starts it again, without waiting for that.</summary>
    void Restart();
}
