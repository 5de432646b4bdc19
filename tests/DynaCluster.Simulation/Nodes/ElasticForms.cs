using DynaCluster.Protocol;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The places at which the mutants of splits differ from the real system.</summary>
public sealed record ElasticForms
{
    /// <summary>Changes a request as it reaches a node, or answers it in the node's place.</summary>
    public Func<SimulatedCluster, NodeLife, IGroupRequest, IGroupAnswer?> Intercept { get; init; } =
        static (_, _, _) => null;

    /// <summary>Chooses the group for a request that is about to be sent.</summary>
    public Action<SimulatedCluster, IGroupRequest> Redirect { get; init; } = static (_, _) => { };

    /// <summary>Starts when the first replica reaches a split.</summary>
    public Func<SimulatedCluster, GroupSplit, Task> AfterCut { get; init; } = static (_, _) => Task.CompletedTask;

    /// <summary>A node waits for this before it creates a child.</summary>
    public Func<NodeLife, Task> BeforeCreation { get; init; } = static _ => Task.CompletedTask;

    /// <summary>A parent deletes its other half before the child is on disk.</summary>
    public bool DeletesFirst { get; init; }

    /// <summary>The creation of a child sometimes meets a slow or full disk, or a crash.</summary>
    public bool HasFaults { get; init; } = true;
}
