using DynaCluster.Capacity.Metering;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Replication;

/// <summary>The dependencies of a replicator.</summary>
public sealed record ReplicatorParts
{
    /// <summary>Id of this node.</summary>
    public required ulong Node { get; init; }

    /// <summary>The node's copy of the catalog.</summary>
    public required CatalogView Catalog { get; init; }

    /// <summary>The way to the leaders of all groups of this region.</summary>
    public required IPartitionChannel Partitions { get; init; }

    /// <summary>Changes the catalog.</summary>
    public required PartitionClient Client { get; init; }

    /// <summary>The node that is thought to lead a group; 0: not known.</summary>
    public required Func<uint, ulong> LeaderOf { get; init; }

    /// <summary>Opens the way to another region. It is disposed if it can be.</summary>
    public required Func<RegionDefinition, IRegionChannel> Connect { get; init; }

    /// <summary>Counts the units of the writes that arrive from other regions; null if nothing is counted.</summary>
    public TableMeters? Meters { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Used under a lock of its own.</summary>
    public required Random Random { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Chance for one flow.</summary>
    internal Random NewRandom()
    {
        lock (Random)
        {
            return new Random(Random.Next());
        }
    }
}
