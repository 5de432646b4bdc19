using System.Net.Sockets;
using DynaCluster.Consensus.Loops;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Server.Listeners.Loops;

/// <summary>
/// A thread that waits for the sockets of some clients, and runs their small requests itself. The process has up to one
/// loop for each processor, which lives as long as the process. No socket between nodes belongs to a loop, so clients
/// cannot delay Raft here. Thread-safe.
/// </summary>
internal sealed class SocketLoop
{
    private static readonly SocketLoop?[] s_loops = new SocketLoop?[Environment.ProcessorCount];
    private static readonly Lock s_gate = new();
    private static int s_last;

    private readonly Epoll _epoll = new();
    private readonly LoopStreams _streams;

    private SocketLoop()
    {
        _streams = new LoopStreams(_epoll);
        new Thread(Run) { IsBackground = true, Name = "socket loop" }.UnsafeStart();
    }

    /// <summary>Returns the loops in turn, and starts each when it is first needed.</summary>
    /// <exception cref="IOException">The system has no resources for another loop.</exception>
    public static SocketLoop Next()
    {
        lock (s_gate)
        {
            s_last = (s_last + 1) % s_loops.Length;
            return s_loops[s_last] ??= new SocketLoop();
        }
    }

    /// <inheritdoc cref="LoopStreams.Add"/>
    public LoopStream Add(Socket socket) => _streams.Add(socket);

    private void Run()
    {
        SocketThreads.IsCurrent = true;
        while (true)
        {
            int count = _epoll.Wait();
            long begun = TimeProvider.System.GetTimestamp();
            int requests = 0;
            for (int index = 0; index < count; index++)
            {
                // A backlog goes to the thread pool, where the overload protection measures it.
                (long id, uint flags) = _epoll.EventAt(index);
                bool keepsUp = TimeProvider.System.GetElapsedTime(begun) < Limits.SocketLoopRoundDuration;
                LoopStream? stream = _streams.Find(id);
                bool isAlone = count == 1 && stream is { SharesWork: true } && SocketThreads.IsPoolIdle;
                requests += stream?.Notify(flags, mayRunInline: keepsUp, isAlone) == true ? 1 : 0;
            }

            SocketThreads.AddRequests(requests);
        }
    }
}
