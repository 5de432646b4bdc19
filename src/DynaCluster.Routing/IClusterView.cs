using DynaCluster.Model;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;

namespace DynaCluster.Routing;

/// <summary>What one node knows about its cluster: the catalog, the leaders, and the nodes that it reaches. Any of it
/// may be outdated. Thread-safe.</summary>
public interface IClusterView
{
    ClusterTiming Timing { get; }

    /// <summary>Null before the cluster is defined.</summary>
    PartitionMap? Map { get; }

    /// <summary>Whether no node can run a version below <see cref="FeatureLevels.Safeguards"/> any more.</summary>
    bool HasSafeguards { get; }

    /// <summary>Whether this node has reached no group's quorum for a while.</summary>
    bool IsIsolated { get; }

    TableDefinition? FindTable(string name);

    /// <returns>0 for an unknown table.</returns>
    uint SchemaVersionOf(uint table);

    /// <summary>Completes when this node's copy of the catalog has reached a revision.</summary>
    Task WaitForRevisionAsync(long revision, CancellationToken token);

    /// <summary>Whether this node leads a group. Group 0 is the catalog.</summary>
    bool Leads(uint group);

    /// <returns>The node that is thought to lead a group; 0 if none is known.</returns>
    ulong LeaderOf(uint group);

    /// <summary>Whether another node has not responded to this one for a duration.</summary>
    bool IsUnreachable(ulong node, TimeSpan duration);

    /// <returns>The channel to one node, this one included; null if the node is unknown.</returns>
    IPartitionChannel? ChannelTo(ulong node);
}
