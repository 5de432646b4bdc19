using System.Runtime;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// Restores the process-wide GC latency mode. The Raft engine changes the mode while it sends heartbeats, then restores
/// the value it found. If the rounds of two groups overlap, one finds the other's temporary mode and leaves it set.
/// </summary>
internal static class CollectorMode
{
    private static readonly GCLatencyMode s_originalMode = GCSettings.LatencyMode;

    /// <summary>
    /// Restores the mode that was set before the first engine started. Called before an engine starts, after each of
    /// its heartbeat rounds, and on each health check of the engine.
    /// </summary>
    public static void Restore()
    {
        if (GCSettings.LatencyMode != s_originalMode)
        {
            GCSettings.LatencyMode = s_originalMode;
        }
    }
}
