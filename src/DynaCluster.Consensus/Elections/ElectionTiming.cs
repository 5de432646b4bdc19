using DynaCluster.Model;

namespace DynaCluster.Consensus.Elections;

/// <summary>The Raft engine's heartbeat and election timing, and the timeouts for detecting a stalled engine.</summary>
/// <param name="scale">1, except in the simulator, which shortens all durations alike.</param>
public sealed class ElectionTiming(ClusterTiming cluster, double scale = 1)
{
    /// <summary>The engine is assumed to have finished its heartbeat round this long after the last response.</summary>
    public static readonly TimeSpan RoundEnd = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan s_collectionMax = TimeSpan.FromMilliseconds(900);

    /// <summary>The first timeout for a request about a vote or a term, and the shortest election timeout.</summary>
    public TimeSpan Answer { get; } = scale * cluster.Scale(TimeSpan.FromMilliseconds(300));

    /// <summary>
    /// The longest election timeout. A voter stands for election after a time without heartbeats that is between
    /// <see cref="Answer"/> and this value, or after <see cref="PauseMax"/>.
    /// </summary>
    public TimeSpan Election => 2 * Answer;

    /// <summary>The longest time for which a candidate waits for votes.</summary>
    public TimeSpan VoteMax => 32 * Answer;

    /// <summary>
    /// After this long without a leader, a node that declines leadership stands for election anyway. By then, the other
    /// voters have had time for several elections.
    /// </summary>
    public TimeSpan Deference => 5 * Election;

    /// <summary>
    /// How long a node that is still connected may be unreachable before it counts as failed. On overloaded processors,
    /// a garbage collection can take longer than an election timeout. A process that ends closes its connections.
    /// </summary>
    public TimeSpan PauseMax => Answer > scale * s_collectionMax ? Answer : scale * s_collectionMax;

    /// <summary>The time between the heartbeats of a node's leaders.</summary>
    public TimeSpan Heartbeat => 0.8 * Answer;

    /// <summary>A heartbeat without a response is sent again after this long.</summary>
    public TimeSpan HeartbeatRetry => Answer / 3;

    /// <summary>The time for a round of heartbeats that has just begun and for the next one.</summary>
    public TimeSpan TwoRounds => (2 * (PauseMax + HeartbeatRetry)) + Answer;

    /// <summary>The timeout for an AppendEntries request, which waits for the follower's disk.</summary>
    public TimeSpan EntriesAnswer => scale * cluster.Scale(TimeSpan.FromSeconds(2));

    /// <summary>
    /// The interval between health checks of the engine. <see cref="Patience"/> is how long the engine may show no
    /// progress. That is longer than two election timeouts, so that a busy machine is not mistaken for a broken engine.
    /// </summary>
    public TimeSpan Watch => scale * cluster.Scale(TimeSpan.FromSeconds(1));

    public TimeSpan Patience => 2 * Watch;
}
