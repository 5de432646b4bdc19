using DynaCluster.Simulation.Nodes;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Replaces a cluster's lost disks, and changes its groups and replicas during a run.</summary>
internal interface IClusterOperator
{
    static IClusterOperator Start(SimulatedCluster cluster, Connection connection) => cluster.Forms.HasController
        ? new Administrator(cluster, connection)
        : new ScriptedOperator(cluster, connection);

    /// <summary>Begins no more splits and moves, and completes when those that were begun are finished.</summary>
    /// <param name="faults">Completes when the faults have stopped.</param>
    Task SettleAsync(Task faults);

    /// <summary>Call it last, after the checks.</summary>
    Task StopAsync();
}
