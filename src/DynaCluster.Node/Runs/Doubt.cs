namespace DynaCluster.Node.Runs;

/// <summary>A finding about a node that only an operator or another node can resolve.</summary>
/// <param name="Text">Says what was found and what to do.</param>
public sealed record Doubt(DoubtKind Kind, string Text)
{
    /// <summary>Whether the node must not run. In a conflict, it only keeps away from the other side.</summary>
    public bool Holds => Kind != DoubtKind.Conflict;
}

public enum DoubtKind
{
    /// <summary>Another cluster has replaced this one.</summary>
    Retired,

    /// <summary>Another process of the same node responds.</summary>
    Clone,

    /// <summary>The option --site has changed.</summary>
    Site,

    /// <summary>The node may be a copy whose original is only unreachable.</summary>
    Moved,

    /// <summary>A peer has seen a later state of the node.</summary>
    RolledBack,

    /// <summary>Other nodes follow another run record of some node.</summary>
    Conflict,

    /// <summary>The node has created a cluster at the address of another cluster's node.</summary>
    LostDisk,
}
