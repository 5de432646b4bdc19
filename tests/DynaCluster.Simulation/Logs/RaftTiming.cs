using DynaCluster.Consensus.Elections;
using DynaCluster.Model;

namespace DynaCluster.Simulation.Logs;

/// <summary>The simulated Raft's times.</summary>
internal readonly struct RaftTiming(ClusterTiming cluster)
{
    /// <summary>Half of production's, so that a run has many elections.</summary>
    public ElectionTiming Rules => new(cluster, scale: 0.5);

    public TimeSpan Heartbeat => cluster.Scale(TimeSpan.FromMilliseconds(40));

    /// <summary>Within it a voter that hears of a leader gives no vote; an election begins after one to two of
    /// it.</summary>
    public TimeSpan Election => Rules.Answer;

    /// <summary>A question without an answer is given up.</summary>
    public TimeSpan Answer => cluster.Scale(TimeSpan.FromMilliseconds(120));
}
