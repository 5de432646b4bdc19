using DynaCluster.Model;

namespace DynaCluster.Node.Sequencing;

/// <summary>Limits for the size of log entries. The simulator lowers them to reach them with small items.</summary>
/// <param name="BatchBytes">Several writes share an entry up to this size.</param>
/// <param name="TransactionBytes">The maximum size of a transaction's effects in one entry.</param>
/// <param name="VersionBytes">A write of a delivery, a load or a rewind takes no more items once it has staged this
/// much.</param>
public sealed record EntrySizes(int BatchBytes, int TransactionBytes, int VersionBytes)
{
    /// <summary>Bytes that a transaction may add to the log, with index entries and old images: it has to fit into a
    /// frame between nodes.</summary>
    internal const int TransactionEffectBytesMax = 8 * 1024 * 1024;

    public static EntrySizes Default { get; } =
        new(Limits.EntryBytesMax, TransactionEffectBytesMax, Limits.ReplicatedStagedBytesMax);
}
