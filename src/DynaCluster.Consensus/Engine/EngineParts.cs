using DotNext.Net.Cluster.Consensus.Raft;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Engine;

/// <summary>The dependencies and settings of one Raft engine instance.</summary>
internal sealed class EngineParts : IClusterMemberConfiguration
{
    public required GroupLog Log { get; init; }

    public required PeerLinks Links { get; init; }

    public required TimeProvider Time { get; init; }

    public required ElectionRules Rules { get; init; }

    public ElectionTiming Timing => Rules.Timing;

    public required ILogger Events { get; init; }

    public required ILeaderFitness Fitness { get; init; }

    /// <summary>The directory for the engine's own, unused log files.</summary>
    public required string Folder { get; init; }

    public ulong Replica => Log.Identity.Replica;

    public required HeartbeatClock Heartbeats { get; init; }

    /// <summary>The engine's own heartbeats, after this part of its election timeout, would be later than those of
    /// <see cref="Heartbeats"/>.</summary>
    public double HeartbeatThreshold => 0.9;

    public ElectionTimeout ElectionTimeout => new()
    {
        LowerValue = (int)Timing.Answer.TotalMilliseconds,
        UpperValue = (int)Timing.Election.TotalMilliseconds,
    };

    public bool Standby => false;

    public bool AggressiveLeaderStickiness => true;

    public bool IsLeaderLeaseEnabled => false;

    public FrameRoute RouteTo(ulong replica) => new(Log.Identity.Group, Replica, replica);
}
