using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// Finds the nodes that serve DAX clients by querying all nodes, so a node that is down or stopping is left out. The
/// nodes are queried only when a client requests the list. Thread-safe.
/// </summary>
public sealed class DaxNodes(Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> askAsync, TimeProvider time)
{
    /// <summary>How long a node reuses its list of DAX nodes.</summary>
    private static readonly TimeSpan s_daxNodesAgeMax = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private Task<NodeStatus[]>? _latest;
    private long _queriedAt;

    /// <summary>The DAX address that this node reports to other nodes; empty while it serves no DAX clients.</summary>
    public string OwnAddress { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = "";

    public Task<NodeStatus[]> FindAsync()
    {
        lock (_lock)
        {
            if (_latest is null || time.GetElapsedTime(_queriedAt) > s_daxNodesAgeMax)
            {
                (_queriedAt, _latest) = (time.GetTimestamp(), QueryAsync());
            }

            return _latest;
        }
    }

    private async Task<NodeStatus[]> QueryAsync()
    {
        await Task.Yield(); // run the query outside the caller's lock
        return [.. (await askAsync(CancellationToken.None)).Where(static node => node.DaxAddress.Length > 0)];
    }
}
