using DynaCluster.Protocol;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>Another node from which a learner fetches log entries: over gRPC in production, and over the simulated
/// network in the simulator.</summary>
public interface ILogSource
{
    /// <summary>Returns the committed entries after a position.</summary>
    /// <param name="asker">The replica that the entries are for.</param>
    /// <param name="isMembersOnly">Returns only the membership at the position, which any replica can serve.</param>
    /// <exception cref="IOException">The other node was unreachable, or did not respond in time.</exception>
    Task<LogResponse> FetchLogAsync(
        uint group, ulong asker, LogPosition place, bool isMembersOnly, CancellationToken token);
}
