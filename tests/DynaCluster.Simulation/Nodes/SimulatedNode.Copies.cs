using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Snapshots of a node's disk, and the rebuild of a node that was rolled back.</summary>
public sealed partial class SimulatedNode
{
    /// <summary>A machine that runs only copies of another one's disk, at an address of its own.</summary>
    public bool IsCopy => _cluster.Forms.HasCopies && Number >= _cluster.Forms.Nodes;

    /// <summary>An operator has added the copies' addresses to its seeds.</summary>
    public bool KnowsCopies { get; set; }

    /// <summary>Whether a rebuild has deleted a disk's data instead of setting it aside.</summary>
    public bool HasDeletedDisk { get; private set; }

    /// <summary>The present process once it listens, even if it is held.</summary>
    internal NodeRuns? Runs => Listening?.Control?.Runs;

    public NodeImage TakeImage()
    {
        SimulatedDisk disk = new(_world);
        disk.CopyFrom(Disk);
        return new NodeImage(disk, _definition, SavedCatalog);
    }

    /// <summary>Kills the node, and gives it a disk from an image.</summary>
    public void Restore(NodeImage image)
    {
        Kill();
        ForgetCluster();
        Disk.CopyFrom(image.Disk);
        (_definition, SavedCatalog, IsGone) = (image.Definition?.Clone(), image.Catalog, false);
        _definition?.NodeAddress = NodeCalls.AddressOf(Number);
    }

    /// <summary>Replaces the orderly restart of a server by a crash, which must be as safe.</summary>
    internal void Restart(NodeLife life) => _world.Outside.Post(
        _ =>
        {
            if (life.Process.IsAlive)
            {
                Kill();
                Start();
            }
        },
        null);

    private void BeginRebuild()
    {
        if (Disk.Rebuild is { } plan && plan.Incarnation == _definition?.Incarnation)
        {
            HasDeletedDisk |= plan.Deletes;
            ForgetCluster();
            Disk.Empty();
        }
    }
}

/// <summary>Everything that a node has stored, at one moment.</summary>
public sealed record NodeImage(SimulatedDisk Disk, NodeDefinition? Definition, CatalogCopy? Catalog);
