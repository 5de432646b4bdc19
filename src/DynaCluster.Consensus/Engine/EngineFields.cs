using System.Runtime.CompilerServices;
using DotNext.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// Accesses two private fields of the Raft engine (version 6.12.0) for leadership transfer. Without them, a voter
/// rejects all candidates while it remembers a leader, and a follower campaigns only after its election timeout.
/// </summary>
internal static class EngineFields
{
    /// <summary>
    /// The milliseconds without a heartbeat after which this replica stands for election. The engine reads the field
    /// whenever it becomes a follower, and as the duration of its candidacy when it becomes a candidate.
    /// </summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "electionTimeout")]
    public static extern ref int ElectionTimeout(RaftCluster<EngineMember> cluster);

    /// <summary>The time at which the engine last heard from a leader.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lastUpdated")]
    public static extern ref Timestamp LeaderHeard(RaftCluster<EngineMember> cluster);
}
