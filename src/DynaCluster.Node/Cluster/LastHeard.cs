using System.Collections.Concurrent;

namespace DynaCluster.Node.Cluster;

/// <summary>When each other node last responded to this one, since this node started. Thread-safe.</summary>
internal sealed class LastHeard(TimeProvider time)
{
    private readonly ConcurrentDictionary<ulong, (DateTimeOffset At, long Timestamp)> _lastResponses = new();
    private readonly long _startedAt = time.GetTimestamp();

    public void Note(ulong node) => _lastResponses[node] = (time.GetUtcNow(), time.GetTimestamp());

    /// <summary>The time since the node's last response, or else since this node started.</summary>
    public TimeSpan SilenceOf(ulong node)
        => time.GetElapsedTime(_lastResponses.GetValueOrDefault(node, (default, _startedAt)).Timestamp);

    /// <returns>The time of the node's last response; null if it has not responded yet.</returns>
    public DateTimeOffset? Find(ulong node)
        => _lastResponses.TryGetValue(node, out (DateTimeOffset At, long) last) ? last.At : null;
}
