using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Links;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Win32.SafeHandles;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>Copies a group from one other node.</summary>
public sealed class SnapshotClient : ILogSource, IDisposable
{
    /// <summary>Consecutive attempts that transfer no data.</summary>
    internal const int SnapshotRetriesMax = 20;

    private static readonly TimeSpan s_snapshotRetryDelay = TimeSpan.FromMilliseconds(250);
    public static readonly TimeSpan FetchLogDuration = TimeSpan.FromSeconds(5);
    private readonly GrpcChannel _channel;
    private readonly ByteString _cluster;
    private readonly Protocol.Snapshots.SnapshotsClient _node;
    private readonly TimeProvider _time;

    public SnapshotClient(Guid cluster, NodeAddress address, TimeProvider time, ChannelTls? tls = null, ulong run = 0)
    {
        _time = time;
        _cluster = ByteString.CopyFrom(cluster.ToByteArray(bigEndian: true));
        _channel = GrpcChannels.Open(
            address.ToString(),
            new ChannelSettings
            {
                ConnectDuration = Limits.LinkConnectDuration,
                PingDelay = Limits.LinkPingDelay,
                PingDuration = Limits.LinkPingDuration,
                PingsAtRest = true,
                ReceiveBytesMax = 2 * Limits.FrameBytesMax,
                Tls = tls,
                Run = run,
            });
        _node = new Protocol.Snapshots.SnapshotsClient(_channel);
    }

    /// <summary>Of the disk that receives the snapshots.</summary>
    public required FreeSpace Space { get; init; }

    public void Dispose() => _channel.Dispose();

    /// <summary>
    /// Copies the group's state into a directory that does not exist yet, verifies every chunk, and makes the files
    /// durable. An interrupted transfer resumes where it stopped, as long as the other node keeps the snapshot.
    /// </summary>
    /// <param name="asker">The replica that the copy is for.</param>
    /// <exception cref="SnapshotException">The other node provides no snapshot or no longer has it, or repeated
    /// attempts made no progress. The caller must delete the directory.</exception>
    public async Task FetchStateAsync(
        uint group, ulong asker, string folder, IProgress<SnapshotProgress>? progress, CancellationToken token)
    {
        Invariant.That(!Directory.Exists(folder));
        SnapshotManifest manifest = await PrepareAsync(group, asker, token);
        long all = manifest.Files.Sum(file => (long)file.Length);
        if (all > Space.SnapshotBytesMax)
        {
            await ReleaseAsync(manifest.Id, token);
            throw new SnapshotException(
                $"The snapshot of group {group} needs {(all >> 20) + 1} MiB. Free some disk space or enlarge the disk");
        }

        long done = 0;
        try
        {
            Directory.CreateDirectory(folder);
            foreach (SnapshotFile? file in manifest.Files)
            {
                string target = TargetOf(folder, file.Path);
                Directory.CreateDirectory(Path.GetDirectoryName(target)!); // it is below the folder
                await FetchFileAsync(manifest.Id, file, target, token);
                done += (long)file.Length;
                progress?.Report(new SnapshotProgress(done, all));
            }

            SyncFolders(folder);
        }
        catch (IOException e)
        {
            throw new SnapshotException($"The snapshot of group {group} cannot be written to {folder}: {e.Message}", e);
        }

        await ReleaseAsync(manifest.Id, token);
    }

    public async Task<LogResponse> FetchLogAsync(
        uint group, ulong asker, LogPosition place, bool isMembersOnly, CancellationToken token)
    {
        var request = new LogRequest
        {
            Cluster = _cluster,
            Group = group,
            Replica = asker,
            Index = place.Index,
            Term = place.Term,
            MembersOnly = isMembersOnly,
        };
        try
        {
            return await _node.FetchLogAsync(request, OptionsWith(token));
        }
        catch (RpcException e)
        {
            token.ThrowIfCancellationRequested();
            throw new IOException(e.Status.Detail, e);
        }
    }

    /// <summary>Fetches the membership at the position that a fetched state has applied.</summary>
    /// <exception cref="SnapshotException">The other node was unreachable, or its log starts after the
    /// position.</exception>
    public async Task<Membership> FetchMembersAsync(
        uint group, ulong asker, LogPosition place, CancellationToken token)
    {
        try
        {
            LogResponse response = await FetchLogAsync(group, asker, place, isMembersOnly: true, token);
            return response.Answer == LogAnswer.Entries && Membership.Decode(response.Members.Span) is { } members
                ? members
                : throw new SnapshotException(
                    $"The source replica cannot provide the log of group {group} after index {place.Index}: "
                    + $"{response.Answer}");
        }
        catch (IOException e)
        {
            throw new SnapshotException($"Cannot fetch the membership of group {group}: {e.Message}", e);
        }
    }

    /// <summary>Reports that the snapshot of a group had a wrong checksum, so that the other node verifies its store.
    /// </summary>
    public async Task ReportDamageAsync(uint group, CancellationToken token)
    {
        try
        {
            await _node.ReportDamageAsync(new() { Cluster = _cluster, Group = group }, OptionsWith(token));
        }
        catch (RpcException)
        {
            // The node is unreachable. Its next periodic verification finds the damage.
        }
    }

    private async Task<SnapshotManifest> PrepareAsync(uint group, ulong asker, CancellationToken token)
    {
        var request = new SnapshotRequest { Cluster = _cluster, Group = group, Replica = asker };
        try
        {
            return await _node.PrepareAsync(request, cancellationToken: token);
        }
        catch (RpcException e)
        {
            token.ThrowIfCancellationRequested();
            throw new SnapshotException($"Cannot get a snapshot of group {group}: {e.Status.Detail}", e);
        }
    }

    private async Task FetchFileAsync(string id, SnapshotFile file, string target, CancellationToken token)
    {
        using SafeFileHandle handle = File.OpenHandle(target, FileMode.CreateNew, FileAccess.Write);
        long offset = 0;
        for (int attempt = 0; offset < (long)file.Length; attempt++)
        {
            long before = offset;
            try
            {
                offset = await FetchFromAsync(id, file.Path, handle, offset, token);
                if (offset < (long)file.Length)
                {
                    throw new InvalidDataException($"{file.Path} ended after {offset} of {file.Length} bytes");
                }
            }
            catch (Exception e) when (e is RpcException or InvalidDataException)
            {
                token.ThrowIfCancellationRequested();
                if (e is RpcException { StatusCode: StatusCode.NotFound })
                {
                    throw new SnapshotException(
                        $"The source no longer has snapshot {id}, so the transfer must restart", e);
                }

                if (attempt >= SnapshotRetriesMax)
                {
                    throw new SnapshotException($"The transfer of snapshot {id} is making no progress: {e.Message}", e);
                }

                offset = RandomAccess.GetLength(handle);
                await Task.Delay(s_snapshotRetryDelay, _time, token);
            }

            attempt = offset > before ? 0 : attempt;
        }

        Invariant.That(offset == (long)file.Length);
        DurableFile.Sync(handle);
    }

    private async Task<long> FetchFromAsync(
        string id, string path, Microsoft.Win32.SafeHandles.SafeFileHandle target, long offset, CancellationToken token)
    {
        using AsyncServerStreamingCall<FileChunk> call = _node.FetchFile(
            new FileRequest { Id = id, Path = path, Offset = (ulong)offset }, cancellationToken: token);
        while (await call.ResponseStream.MoveNext(token))
        {
            FileChunk chunk = call.ResponseStream.Current;
            if (SnapshotChecksum.Of(path, offset, chunk.Content.Span) != chunk.Checksum)
            {
                throw new InvalidDataException($"the checksum of {path} at offset {offset} does not match");
            }

            RandomAccess.Write(target, chunk.Content.Span, offset);
            offset += chunk.Content.Length;
            FailPoints.Reach(FailPoint.SnapshotChunkWritten);
        }

        return offset;
    }

    private async Task ReleaseAsync(string id, CancellationToken token)
    {
        try
        {
            await _node.ReleaseAsync(new SnapshotRelease { Id = id }, OptionsWith(token));
        }
        catch (RpcException)
        {
            // The other node deletes the snapshot when it expires.
        }
    }

    private CallOptions OptionsWith(CancellationToken token)
        => new(deadline: (_time.GetUtcNow() + FetchLogDuration).UtcDateTime, cancellationToken: token);

    private static string TargetOf(string folder, string path)
    {
        string target = Path.GetFullPath(Path.Combine(folder, path));
        return target.StartsWith(Path.GetFullPath(folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? target
            : throw new SnapshotException($"The snapshot lists the file {path}, which is outside its directory");
    }

    private static void SyncFolders(string folder)
    {
        foreach (string below in Directory.EnumerateDirectories(folder, "*", SearchOption.AllDirectories))
        {
            DurableFile.SyncFolder(below);
        }

        DurableFile.SyncFolder(folder);
        DurableFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(folder))!); // it has a parent
    }
}
