using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Keeps idle connections from locking out new clients. When a listener exceeds its connection limit, the oldest
/// connection is asked to close after its current request, if any. Thread-safe.
/// </summary>
internal sealed class ConnectionTurnover(int most)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<ConnectionContext> _open = new();

    public int Most => most;

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        LinkedListNode<ConnectionContext> own = new(connection);
        Enter(own)?.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        try
        {
            await next(connection);
        }
        finally
        {
            lock (_gate)
            {
                own.List?.Remove(own);
            }
        }
    }

    /// <returns>The connection to close, or null if the limit is not exceeded.</returns>
    private ConnectionContext? Enter(LinkedListNode<ConnectionContext> own)
    {
        lock (_gate)
        {
            _open.AddLast(own);
            if (_open.Count <= most || _open.First is not { } oldest)
            {
                return null;
            }

            _open.Remove(oldest);
            return oldest.Value;
        }
    }
}
