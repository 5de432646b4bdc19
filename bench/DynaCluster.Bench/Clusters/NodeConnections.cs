using System.Collections.Concurrent;
using DynaCluster.Bench.Capacity;

namespace DynaCluster.Bench.Clusters;

/// <summary>Sends numbered requests to a cluster's nodes in turn, over connections that it keeps open.</summary>
internal sealed class NodeConnections(Target cluster) : IDisposable
{
    private readonly ConcurrentQueue<HttpConnection>[] _idle =
        [.. cluster.Endpoints.Select(static _ => new ConcurrentQueue<HttpConnection>())];

    public async Task CallAsync(int number, string operation, string body)
    {
        int node = number % _idle.Length;
        HttpConnection connection = _idle[node].TryDequeue(out HttpConnection? idle)
            ? idle
            : new HttpConnection(new Uri(cluster.Endpoints[node])).Open();
        int status = await connection.CallAsync(HttpConnection.Request(operation, body));
        if (status != 200)
        {
            throw new InvalidOperationException($"{operation}: {status} {connection.Body}");
        }

        _idle[node].Enqueue(connection);
    }

    public void Dispose()
    {
        foreach (HttpConnection connection in _idle.SelectMany(static idle => idle))
        {
            connection.Dispose();
        }
    }
}
