using System.Collections.Concurrent;
using System.Net.Sockets;

namespace DynaCluster.Consensus.Loops;

/// <summary>The open streams of one <see cref="Epoll"/>, by the ids of their events. Thread-safe.</summary>
public sealed class LoopStreams(Epoll epoll)
{
    private readonly ConcurrentDictionary<long, LoopStream> _streams = [];
    private long _lastId;

    public LoopStream? Find(long id) => _streams.TryGetValue(id, out LoopStream? stream) ? stream : null;

    /// <summary>Returns a stream that owns the socket.</summary>
    /// <inheritdoc cref="Epoll.Add" path="/exception"/>
    public LoopStream Add(Socket socket)
    {
        long id = Interlocked.Increment(ref _lastId);
        socket.Blocking = false;
        LoopStream stream = _streams[id] = new LoopStream(socket, () => _streams.TryRemove(id, out _));
        try
        {
            epoll.Add(socket, id);
            return stream;
        }
        catch (IOException)
        {
            stream.Dispose();
            throw;
        }
    }
}
