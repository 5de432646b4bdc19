using DynaCluster.Jobs.Services;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Hosting;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Nodes;

/// <summary>One life of a node.</summary>
/// <param name="node">Its number.</param>
public sealed class NodeLife(SimulatedProcess process, int node)
{
    public int Node => node;

    public SimulatedProcess Process => process;

    public NodeHost? Host { get; internal set; }

    public bool IsReady { get; internal set; }

    /// <summary>Null: there is one region, or it is not ready.</summary>
    internal RegionReplicator? Replicator { get; set; }

    /// <summary>Null if the cluster has no archive, or the node is not ready.</summary>
    public JobService? Jobs { get; internal set; }

    internal SortedDictionary<uint, SimulatedLog> Logs { get; } = [];

    internal SortedDictionary<uint, MemoryEngine> Engines { get; } = [];

    /// <returns>Null if the node has no started replica of the group.</returns>
    internal SimulatedLog? LogOf(uint group) => Logs.GetValueOrDefault(group) is { IsStarted: true } log ? log : null;

    /// <summary>.NET keeps every meter in a static list until it is disposed, and the gauges of a meter keep their
    /// whole simulated cluster in memory. A real process loses that list when it ends.</summary>
    internal void ReleaseMeters()
    {
        Host?.Metrics.Dispose();
        Replicator?.Metrics.Dispose();
    }

    /// <summary>Calls the partitions as a router does over a connection.</summary>
    /// <exception cref="ProcessLostException">The process died first: the outcome is unknown.</exception>
    public Task<T> CallAsync<T>(Func<IPartitionChannel, ValueTask<T>> call)
        => process.CallAsync(() => call(Host?.Partitions ?? throw new ProcessLostException(process.Name))).OnContext();
}
