namespace DynaCluster.Consensus.Links;

/// <summary>A frame's group, sending replica and receiving replica. Replica ids are unique in the cluster.</summary>
public readonly record struct FrameRoute(uint Group, ulong Sender, ulong Receiver)
{
    /// <summary>The route of the response.</summary>
    public FrameRoute Back => new(Group, Receiver, Sender);
}
