using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Jobs.Services;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Replication;
using DynaCluster.Routing;
using DynaCluster.Routing.Items;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Partitions;
using Google.Protobuf;

namespace DynaCluster.Simulation.Nodes;

/// <summary>One life of a node.</summary>
/// <param name="node">Its number.</param>
public sealed class NodeLife(SimulatedProcess process, int node)
{
    public int Node => node;

    public SimulatedProcess Process => process;

    public NodeHost? Host { get; internal set; }

    public bool IsReady { get; internal set; }

    /// <summary>Whether other nodes can call this process. It begins before the node is ready.</summary>
    internal bool IsListening { get; set; }

    internal ByteString Incarnation { get; set; } = ByteString.Empty;

    /// <summary>Null until it is open.</summary>
    internal NodeLog? Log { get; set; }

    internal GroupSettings Groups { get; init; } = new();

    /// <summary>Null in a scripted cluster.</summary>
    internal NodeControl? Control { get; set; }

    /// <summary>The process's channel to the leaders of all groups.</summary>
    internal IPartitionChannel Partitions
    {
        get => field ?? throw new SimulationException($"{process.Name} is not composed yet.");
        set;
    }

    internal IClusterView View
    {
        get => field ?? throw new SimulationException($"{process.Name} is not composed yet.");
        set;
    }

    /// <summary>The process's way to the owners of strongly consistent tables.</summary>
    internal GatewayCall Gateways { get; set; } = GatewayCalls.None;

    /// <summary>Created by the first request.</summary>
    internal SimulatedRouter? Router { get; set; }

    /// <summary>The id by which jobs and replicators know the node.</summary>
    internal ulong Id => Control?.Id ?? (ulong)node + 1;

    /// <summary>Null: there is one region, or it is not ready.</summary>
    internal RegionReplicator? Replicator { get; set; }

    /// <summary>Null if the cluster has no archive, or the node is not ready.</summary>
    public JobService? Jobs { get; internal set; }

    internal SortedDictionary<uint, SimulatedLog> Logs { get; } = [];

    internal SortedDictionary<uint, MemoryEngine> Engines { get; } = [];

    /// <returns>Null if the node has no started replica of the group.</returns>
    internal SimulatedLog? LogOf(uint group) => Logs.GetValueOrDefault(group) is { IsStarted: true } log ? log : null;

    /// <returns>Null if the node has no started replica of the group, or that has applied nothing.</returns>
    internal (LogPosition Position, MemoryEngine State)? CopyState(uint group)
    {
        if (LogOf(group) is not { AppliedIndex: > 0 })
        {
            return null;
        }

        MemoryEngine engine = Engines[group].Copy();
        using PartitionState state = new(group, engine, process.Time, faults: null);
        return state.AppliedIndex > 0 ? (new LogPosition(state.AppliedIndex, state.AppliedTerm), engine) : null;
    }

    /// <summary>A client that knows this process's copy of the catalog.</summary>
    internal PartitionClient CreateClient(
        IPartitionChannel channel, Random random, int retriesMax = Limits.RoutingRetriesMax)
        => new(channel, View, process.Time, new Random(random.Next()), retriesMax);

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
