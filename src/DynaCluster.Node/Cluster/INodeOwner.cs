namespace DynaCluster.Node.Cluster;

/// <summary>The process that has opened a node's data directory.</summary>
public interface INodeOwner
{
    /// <summary>Whether a setting or a file has changed, so that the process could not start again.</summary>
    bool IsNextStartBlocked { get; }

    /// <summary>Called once the node's identity is known, before its stores are created or opened.</summary>
    void NoteIdentified(NodeIdentity identity);

    /// <summary>Stops the node and opens it again, without waiting for that.</summary>
    void Restart();
}
