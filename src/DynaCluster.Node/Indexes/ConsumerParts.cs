using DynaCluster.Model.Topology;
using DynaCluster.Node.Streams;
using DynaCluster.Routing;

namespace DynaCluster.Node.Indexes;

/// <summary>Dependencies of a group's change log consumers, other than the group itself.</summary>
internal sealed record ConsumerParts
{
    public required ChangeRetention Retention { get; init; }

    /// <summary>The channel to the leaders of all groups.</summary>
    public required IPartitionChannel Cluster { get; init; }

    /// <summary>Returns the latest partition map; null before the cluster is defined.</summary>
    public required Func<PartitionMap?> Map { get; init; }

    /// <summary>Shared by all groups of the node.</summary>
    public required QuestionLimiter Questions { get; init; }

    /// <summary>How often the progress of the GSIs is stored.</summary>
    public required TimeSpan StorePause { get; init; }

    public required Random Random { get; init; }
}
