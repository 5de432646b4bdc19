namespace DynaCluster.Consensus.Links;

/// <summary>What a link needs to keep away from an older copy of a node that runs an earlier version.</summary>
/// <param name="Own">The run of this process.</param>
/// <param name="IsRequired">Whether a node is known to keep a run record, so that it must name its run.</param>
public sealed record PeerRuns(ulong Own, Func<ulong, bool> IsRequired)
{
    public const string OutdatedNode = "the node runs an earlier version than before, so it is an older copy; start it "
        + "with the current version";

    public static PeerRuns None { get; } = new(0, static _ => false);
}
