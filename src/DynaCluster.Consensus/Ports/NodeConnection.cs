using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using DynaCluster.Consensus.Loops;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace DynaCluster.Consensus.Ports;

/// <summary>
/// A connection to the node port on Linux. Nothing reads ahead, so it can still become a direct link. Otherwise Kestrel
/// reads and writes it on the thread pool, and the loop only reports its events.
/// </summary>
internal sealed class NodeConnection : DefaultConnectionContext, IDuplexPipe, IMemoryPoolFeature
{
    private static readonly LinkMemory s_memory = new();
    private static readonly StreamPipeReaderOptions s_input = new(bufferSize: s_memory.MaxBufferSize, leaveOpen: true);

    private static readonly StreamPipeWriterOptions s_output =
        new(minimumBufferSize: s_memory.MaxBufferSize, leaveOpen: true);

    private static ulong s_accepted;

    /// <inheritdoc cref="RaftLoop.Add" path="/exception"/>
    public NodeConnection(Socket socket, string id)
        : base(id)
    {
        (LocalEndPoint, RemoteEndPoint, socket.NoDelay) = (socket.LocalEndPoint, socket.RemoteEndPoint, true);
        Loop = RaftLoop.For(Interlocked.Increment(ref s_accepted)) ?? throw new PlatformNotSupportedException();
        Socket = Loop.Add(socket);
        ConnectionClosed = CancellationToken.None; // HTTP/2 always has a pending read, which detects the end
        (Input, Output, Transport) = (PipeReader.Create(Socket, s_input), PipeWriter.Create(Socket, s_output), this);
        Features.Set<IMemoryPoolFeature>(this);
    }

    public RaftLoop Loop { get; }

    public LoopStream Socket { get; }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public MemoryPool<byte> MemoryPool => s_memory;

    public override void Abort(ConnectionAbortedException abortReason) => Socket.Dispose();

    /// <summary>The pipes are not completed, because that would recycle a buffer which a read may still fill.</summary>
    public override ValueTask DisposeAsync()
    {
        Socket.Finish();
        return base.DisposeAsync();
    }
}
