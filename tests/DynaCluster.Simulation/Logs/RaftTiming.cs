using DynaCluster.Model;

namespace DynaCluster.Simulation.Logs;

/// <summary>The simulated Raft's times.</summary>
internal readonly struct RaftTiming(ClusterTiming cluster)
{
    public TimeSpan Heartbeat => cluster.Scale(TimeSpan.FromMilliseconds(40));

    /// <summary>Within it a voter that hears of a leader gives no vote; an election begins after one to two of
    /// it.</summary>
    public TimeSpan Election => cluster.Scale(TimeSpan.FromMilliseconds(150));

    /// <summary>How long a replica that should not lead leaves the elections to the others.</summary>
    public TimeSpan Deference => 8 * Election;

    /// <summary>A transfer that did not succeed by then failed.</summary>
    public TimeSpan Transfer => 4 * Election;

    /// <summary>A question without an answer is given up.</summary>
    public TimeSpan Answer => cluster.Scale(TimeSpan.FromMilliseconds(120));
}
