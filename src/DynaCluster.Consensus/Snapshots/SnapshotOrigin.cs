using DynaCluster.Consensus.Logs;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>A replica that others may copy.</summary>
/// <param name="Checkpoint">Creates a consistent copy of the replica's state, using hard links, in a directory that
/// does not exist yet. May block.</param>
public sealed record SnapshotOrigin(GroupLog Log, Action<string> Checkpoint)
{
    /// <inheritdoc cref="ReplicatedState.IsDamaged"/>
    public required Func<bool> IsDamaged { get; init; }

    /// <inheritdoc cref="ReplicatedState.Suspect"/>
    public required Action Suspect { get; init; }

    public static SnapshotOrigin Of(GroupLog log, ReplicatedState state)
        => new(log, state.Checkpoint) { IsDamaged = () => state.IsDamaged, Suspect = state.Suspect };
}
