using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>Finds the nodes that serve DAX clients by asking all nodes, so one that is down or stopping is left out.
/// Nothing is asked while no client wants to know. Thread-safe.</summary>
public sealed class DaxNodes(Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> askAsync, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Task<NodeStatus[]>? _latest;
    private long _askedAt;

    /// <summary>What this node tells the others; empty while it serves no DAX clients.</summary>
    public string OwnAddress { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = "";

    public Task<NodeStatus[]> FindAsync()
    {
        lock (_lock)
        {
            if (_latest is null || time.GetElapsedTime(_askedAt) > Limits.DaxNodesAgeMax)
            {
                (_askedAt, _latest) = (time.GetTimestamp(), AskAsync());
            }

            return _latest;
        }
    }

    private async Task<NodeStatus[]> AskAsync()
    {
        await Task.Yield(); // not under the lock
        return [.. (await askAsync(CancellationToken.None)).Where(static node => node.DaxAddress.Length > 0)];
    }
}
