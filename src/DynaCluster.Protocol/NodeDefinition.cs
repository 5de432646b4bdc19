namespace DynaCluster.Protocol;

/// <summary>A node's description of itself, including the feature level that it supports.</summary>
public sealed partial class NodeDefinition
{
    public Evacuation Evacuation => Standing?.Evacuation ?? Evacuation.None;

    /// <summary>Whether replicas may be placed on the node.</summary>
    public bool TakesReplicas => this is { State: NodeState.Active, Storage: true, Evacuation: Evacuation.None };

    /// <summary>Whether the node is being evacuated, or has recently returned.</summary>
    public bool DeclinesLeadership(DateTimeOffset now)
        => Evacuation != Evacuation.None || Standing?.LeadsFromMs > now.ToUnixTimeMilliseconds();

    /// <summary>Whether this node lets the cluster use a level. An unreachable node counts, as it may return.</summary>
    public bool Reaches(uint level) => State == NodeState.Removed || Level >= level;
}
