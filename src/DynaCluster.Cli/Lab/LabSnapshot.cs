using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cli.Lab;

/// <summary>The state of a lab's region at one moment.</summary>
/// <param name="Status">The status that its cluster reports, or null if no node responds yet.</param>
internal sealed record LabSnapshot(string Region, IReadOnlyList<LabNodeSnapshot> Nodes, ClusterStatusResponse? Status)
{
    /// <summary>False for a stretch cluster, whose nodes do not serve the DynamoDB API.</summary>
    public bool HasRouters { get; init; } = true;

    /// <summary>Every group has a leader, and all its copies where they belong.</summary>
    /// <param name="nodes">So many must be members by now: the cluster may not have heard of one
    /// that is about to join.</param>
    public static bool IsHealthy(ClusterStatusResponse status, int nodes)
    {
        DataSafety safety = DataSafety.Of(status);
        return safety is { IsComplete: true, IsWritable: true } && safety.Nodes >= nodes
            && status.Groups.All(static group => group.Replicas.All(static replica => !replica.Leaving));
    }

    public bool IsReady
    {
        get
        {
            LabNodeSnapshot[] members = [.. Nodes.Where(node => node.Stage != LabNodeStage.Removed)];
            return Status is { } status && members.All(node => node.Stage == LabNodeStage.Ready)
                && IsHealthy(status, members.Length);
        }
    }
}

/// <summary>The state of a lab node at one moment.</summary>
/// <param name="Id">The node's id in its cluster, or null if it has none yet.</param>
internal sealed record LabNodeSnapshot(LabNode Node, LabNodeStage Stage, ulong? Id)
{
    public override string ToString()
        => Id is { } id ? FormattableString.Invariant($"{Node.Name} (node {id} of the cluster)") : Node.Name;
}
