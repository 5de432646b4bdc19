using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Replication;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Engine;

/// <summary>The dependencies of one Raft engine instance.</summary>
internal sealed class EngineParts
{
    public required GroupLog Log { get; init; }

    public required PeerLinks Links { get; init; }

    public required TimeProvider Time { get; init; }

    public EngineTiming Timing => field ??= new(Log.Timing);

    public required ILogger Events { get; init; }

    public required Func<bool> MayLead { get; init; }

    public required ILeaderFitness Fitness { get; init; }

    /// <summary>The directory for the engine's own, unused log files.</summary>
    public required string Folder { get; init; }

    public ulong Replica => Log.Identity.Replica;

    public FrameRoute RouteTo(ulong replica) => new(Log.Identity.Group, Replica, replica);
}
