using System.Collections.Concurrent;
using DynaCluster.Model;
using DynaCluster.Protocol.Channels;

namespace DynaCluster.Node.Cluster;

/// <summary>Caches one client for each address ever contacted. Thread-safe.</summary>
/// <param name="run">Identifies this process to the other nodes; 0 before the node has joined.</param>
public sealed class ClusterClients(TimeProvider time, ChannelTls? tls = null, ulong run = 0) : IDisposable
{
    private readonly ConcurrentDictionary<string, ClusterClient> _clients = new(StringComparer.Ordinal);

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    public ClusterClient To(string address) => _clients.GetOrAdd(
        address, static (at, of) => new(at, of.time, of.tls, of.run) { Timing = of.Timing }, (time, tls, run, Timing));

    public void Dispose()
    {
        foreach (ClusterClient client in _clients.Values)
        {
            client.Dispose();
        }
    }
}
