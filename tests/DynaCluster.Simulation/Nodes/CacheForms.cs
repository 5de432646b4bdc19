using DynaCluster.Routing;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The channels around a router's cache, which mutants replace.</summary>
public sealed record CacheForms
{
    /// <summary>Wraps the channel from the cache to the groups.</summary>
    public Func<IPartitionChannel, SimulatedWorld, IPartitionChannel> Below { get; init; }
        = static (channel, _) => channel;

    /// <summary>Wraps the cache for the router's writes.</summary>
    public Func<IPartitionChannel, IPartitionChannel> Above { get; init; } = static channel => channel;
}
