using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Keeps idle connections from locking out new clients. When a listener exceeds its connection limit, the oldest
/// connection is asked to close after its current request, if any. Thread-safe.
/// </summary>
internal sealed class ConnectionTurnover(int most, TimeProvider time)
{
    /// <summary>The heap for each connection that Kestrel serves, whose headers and buffers are not charged.</summary>
    public const int KestrelConnectionBytes = 512 * 1024;

    /// <summary>The same for a connection on a socket loop.</summary>
    public const int LoopConnectionBytes = 80 * 1024;

    private const int ConnectionsMax = 10_000;
    private const int FilesPerConnection = 4;
    private const int ClosingMax = 1_000;

    private readonly Lock _gate = new();
    private readonly LinkedList<(ConnectionContext Connection, long OpenedAt)> _open = new();

    private int _served;

    public int Most => most;

    /// <summary>Rejects new connections at the limit instead, for clients that hang on a closed one.</summary>
    public bool KeepsOldest { get; set; }

    /// <summary>With the connections that have not closed yet. Further ones are rejected.</summary>
    public int ServedMax { get; private init; } = int.MaxValue;

    /// <summary>As many connections as the process has memory and files for.</summary>
    public static ConnectionTurnover Of(int bytesPerConnection)
    {
        long fitting = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / bytesPerConnection;
        int most = (int)Math.Min(Math.Min(ConnectionsMax, fitting), OpenFileLimit.Read() / FilesPerConnection);
        return new(most, TimeProvider.System) { ServedMax = most + (int)Math.Min(ClosingMax, fitting / 4) };
    }

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        LinkedListNode<(ConnectionContext, long)> own;
        lock (_gate)
        {
            if (_served >= (KeepsOldest ? most : ServedMax))
            {
                return;
            }

            _served++;
            own = _open.AddLast((connection, time.GetTimestamp()));
        }

        CloseOldest(_ => _open.Count > most);
        try
        {
            await next(connection);
        }
        finally
        {
            lock (_gate)
            {
                _served--;
                own.List?.Remove(own);
            }
        }
    }

    /// <summary>Asks those connections to close after their current request, if any.</summary>
    public void CloseOlderThan(TimeSpan age) => CloseOldest(openedAt => time.GetElapsedTime(openedAt) >= age);

    /// <param name="isDue">Called under the lock, with the time at which the oldest connection was opened.</param>
    private void CloseOldest(Func<long, bool> isDue)
    {
        while (true)
        {
            IConnectionLifetimeNotificationFeature? lifetime;
            lock (_gate)
            {
                if (_open.First is not { Value: var oldest } || !isDue(oldest.OpenedAt))
                {
                    return;
                }

                _open.RemoveFirst();
                lifetime = oldest.Connection.Features.Get<IConnectionLifetimeNotificationFeature>();
            }

            lifetime?.RequestClose();
        }
    }
}
