using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Hosting;

/// <summary>The status of a replica on this node.</summary>
public sealed record ReplicaStatus
{
    public required ReplicaIdentity Identity { get; init; }

    /// <summary>The group's voters; empty while the replica is closed or waits for its first state or log.</summary>
    public IReadOnlyList<ulong> Voters { get; init; } = [];

    /// <summary>Whether the entry that names these voters is not known to be committed.</summary>
    public bool HasUncommittedVoters { get; init; }

    /// <summary>
    /// Whether the replica's state and log are open. False until they exist, and briefly while they are replaced.
    /// </summary>
    public bool IsOpen { get; init; }

    /// <summary>Whether the replica leads and serves writes and strongly consistent reads.</summary>
    public bool IsServing { get; init; }

    /// <summary>Whether the replica leads, or has applied what the leader had committed a short while ago.</summary>
    public bool IsFresh { get; init; }

    /// <summary>Whether the replica has not been fresh for <see cref="HostedReplica.s_stallDuration"/>, or ever.
    /// </summary>
    public bool IsStalled { get; init; }

    public ReplicaChecks Checks { get; init; } = new();

    /// <inheritdoc cref="IReplicatedLog.ForgetfulVoters"/>
    public IReadOnlyList<ulong> ForgetfulVoters { get; init; } = [];

    public long AppliedIndex { get; init; }

    public long CommitIndex { get; init; }

    /// <summary>
    /// For a learner, the number of committed entries that it lacked at its last request. For a voter, the number of
    /// entries that it knows to be committed but has not applied.
    /// </summary>
    public long Lag { get; init; }

    public bool NeedsSnapshot { get; init; }

    /// <summary>The progress of the current snapshot download; null if there is none.</summary>
    public SnapshotProgress? Fetching { get; init; }

    /// <summary>The number of fetched snapshots that were installed since the node started.</summary>
    public int Replacements { get; init; }

    /// <summary>
    /// Whether the replica votes according to the latest membership in its log. If not, it is a learner.
    /// </summary>
    public bool IsVoter => Voters.Contains(Identity.Replica);
}
