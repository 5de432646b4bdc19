using System.Buffers;
using DynaCluster.Protocol;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>Serves checkpoints and committed entries to other nodes on the node port.</summary>
internal sealed class SnapshotService(SnapshotStore store) : Protocol.Snapshots.SnapshotsBase
{
    /// <summary>Bytes of a file that are sent and checked together.</summary>
    internal const int SnapshotChunkBytes = 256 * 1024;

    public override async Task<SnapshotManifest> Prepare(SnapshotRequest request, ServerCallContext call)
    {
        // Flushing the state blocks, so it must not run on a thread that serves streams.
        SnapshotManifest? manifest = await Task.Factory.StartNew(
            () => store.Prepare(request), call.CancellationToken, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        return manifest ?? throw new RpcException(new Status(
            StatusCode.Unavailable,
            "this node has no intact replica of the group, or is serving too many snapshots; retry later"));
    }

    public override async Task FetchFile(
        FileRequest request, IServerStreamWriter<FileChunk> chunks, ServerCallContext call)
    {
        using SafeFileHandle file = Open(request);
        long length = RandomAccess.GetLength(file);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(SnapshotChunkBytes);
        try
        {
            for (long offset = (long)request.Offset; offset < length;)
            {
                int bytes = await store.DiskReads.RunAsync(
                    0, () => RandomAccess.Read(file, buffer.AsSpan(0, SnapshotChunkBytes), offset));
                if (bytes == 0)
                {
                    // A retry cannot help. NotFound makes the client start again with a new snapshot.
                    throw new RpcException(new Status(
                        StatusCode.NotFound, $"{request.Path} of snapshot {request.Id} was truncated"));
                }

                await store.Throttle.WaitAsync(bytes, call.CancellationToken);
                await chunks.WriteAsync(
                    new FileChunk
                    {
                        Content = ByteString.CopyFrom(buffer, 0, bytes),
                        Checksum = SnapshotChecksum.Of(request.Path, offset, buffer.AsSpan(0, bytes)),
                    },
                    call.CancellationToken);
                offset += bytes;
                store.FindCheckpoint(request.Id); // keeps the checkpoint from expiring
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    public override Task<SnapshotReleased> Release(SnapshotRelease request, ServerCallContext call)
    {
        store.Release(request.Id);
        return Task.FromResult(new SnapshotReleased());
    }

    public override Task<SnapshotReleased> ReportDamage(SnapshotRequest request, ServerCallContext call)
    {
        store.Suspect(request);
        return Task.FromResult(new SnapshotReleased());
    }

    public override Task<LogResponse> FetchLog(LogRequest request, ServerCallContext call)
        => store.DiskReads.RunAsync(0, () => store.FetchLog(request));

    private Microsoft.Win32.SafeHandles.SafeFileHandle Open(FileRequest request)
    {
        string? path = store.FindCheckpoint(request.Id)?.Find(request.Path);
        try
        {
            return path is not null
                ? File.OpenHandle(path)
                : throw new RpcException(
                    new Status(StatusCode.NotFound, $"snapshot {request.Id} does not exist or lacks this file"));
        }
        catch (IOException e)
        {
            throw new RpcException(new Status(StatusCode.NotFound, e.Message), e.Message);
        }
    }
}
