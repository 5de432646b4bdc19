using DynaCluster.Node.Cluster;

namespace DynaCluster.Tests.Node.Cluster;

/// <summary>The owner of a data directory that has no manifest.</summary>
internal sealed class SilentOwner : INodeOwner
{
    public bool IsNextStartBlocked => false;

    public void NoteIdentified(NodeIdentity identity)
    {
    }

    public void Restart() => throw new NotSupportedException();
}
