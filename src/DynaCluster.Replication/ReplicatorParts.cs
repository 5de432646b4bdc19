using DynaCluster.Capacity.Metering;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Routing.Items;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Replication;

/// <summary>The dependencies of a replicator.</summary>
public sealed record ReplicatorParts
{
    /// <summary>Id of this node.</summary>
    public required ulong Node { get; init; }

    /// <summary>The node's copy of the catalog.</summary>
    public required CatalogView Catalog { get; init; }

    /// <summary>The channel to the leaders of all groups of this region.</summary>
    public required IPartitionChannel Partitions { get; init; }

    /// <summary>The client that refreshes and changes the catalog.</summary>
    public required PartitionClient Client { get; init; }

    public IClusterView Cluster => Client.Cluster;

    /// <summary>
    /// Opens a channel to another region. The replicator disposes of the channel if it is disposable.
    /// </summary>
    public required Func<RegionDefinition, IRegionChannel> Connect { get; init; }

    public required RegionTrust Trust { get; init; }

    /// <summary>The client for the calls that other regions send to this node. It gives up soon, because they can use
    /// another node.</summary>
    public PartitionClient GatewayClient { get => field ?? Client; init; }

    /// <summary>The way to the owners and former owners of strongly consistent tables.</summary>
    public GatewayCall Gateways { get; init; } = GatewayCalls.None;

    /// <summary>The node's run record, and what it has recorded; null if it has no data directory.</summary>
    public required RunLedger? Runs { get; init; }

    /// <summary>Counts the units of the writes that arrive from other regions; null if nothing is counted.</summary>
    public TableMeters? Meters { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>The source of randomness. Lock this instance while using it.</summary>
    public required Random Random { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Whether this node does a group's work: as its leader, or because that is not a replicator.</summary>
    internal bool IsResponsibleFor(CatalogSnapshot catalog, uint group)
    {
        ulong leader = Cluster.LeaderOf(group);
        return leader == Node || (leader != 0 && catalog.Nodes.GetValueOrDefault(leader) is not { Replicator: true });
    }

    /// <summary>Creates a random number generator for the exclusive use of one async task.</summary>
    internal Random NewRandom() => Random.Fork();
}
