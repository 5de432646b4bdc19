using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Files;
using DynaCluster.Protocol;
using DynaCluster.Tests.Consensus.Logs;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Tests.Consensus.Snapshots;

/// <summary>A transfer ends with an error if a file of the snapshot is shorter than the manifest says.</summary>
public sealed class TruncatedSnapshotTests
{
    [Fact]
    public async Task The_client_gives_up_after_pauses_if_a_file_always_ends_early()
    {
        await using SnapshotBed bed = await SnapshotBed.OpenAsync();
        bed.Write("1", 10);
        bed.Write("2", 10);
        SkippedPauses time = new();
        using SnapshotClient client = new(GroupLogBed.Identity.Cluster, bed.Address, time)
        {
            Space = FreeSpace.Unlimited,
        };
        using CancellationTokenSource deadline = new(TimeSpan.FromMinutes(1), TimeProvider.System);
        Truncation truncation = new(bed, "3-21-1", "2");
        await Assert.ThrowsAsync<SnapshotException>(
            () => client.FetchStateAsync(3, SnapshotBed.Asker, bed.Target, truncation, deadline.Token));
        Assert.Equal(SnapshotClient.SnapshotRetriesMax, time.Count);
    }

    [Fact]
    public async Task The_service_fails_the_stream_if_a_file_shrinks_while_it_is_sent()
    {
        await using SnapshotBed bed = await SnapshotBed.OpenAsync();
        bed.Write("file", SnapshotService.SnapshotChunkBytes + 1);
        string id = bed.Snapshots.Prepare(new SnapshotRequest
        {
            Cluster = ByteString.CopyFrom(GroupLogBed.Identity.Cluster.ToByteArray(bigEndian: true)),
            Group = 3,
            Replica = SnapshotBed.Asker,
        })!.Id; // no other snapshot is being served
        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => new SnapshotService(bed.Snapshots)
            .FetchFile(new FileRequest { Id = id, Path = "file" }, new Truncation(bed, id, "file"), new EmptyCall()));
        Assert.Equal(StatusCode.NotFound, failure.StatusCode);
    }

    /// <summary>Empties a file of the checkpoint when the transfer reports progress or sends a chunk.</summary>
    private sealed class Truncation(SnapshotBed bed, string id, string path)
        : IProgress<SnapshotProgress>, IServerStreamWriter<FileChunk>
    {
        public WriteOptions? WriteOptions { get; set; }

        public void Report(SnapshotProgress value) => Truncate();

        public Task WriteAsync(FileChunk message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(FileChunk message, CancellationToken cancellationToken)
        {
            Assert.NotEmpty(message.Content);
            Truncate();
            return Task.CompletedTask;
        }

        private void Truncate()
        {
            string? file = bed.Snapshots.FindCheckpoint(id)?.Find(path);
            Assert.NotNull(file);
            File.Open(file, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }
    }

    /// <summary>Counts timers and fires them at once.</summary>
    private sealed class SkippedPauses : TimeProvider
    {
        public int Count { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Count++;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }

    private sealed class EmptyCall : ServerCallContext
    {
        protected override string MethodCore => "";

        protected override string HostCore => "";

        protected override string PeerCore => "";

        protected override DateTime DeadlineCore => DateTime.MaxValue;

        protected override Metadata RequestHeadersCore => Metadata.Empty;

        protected override CancellationToken CancellationTokenCore => CancellationToken.None;

        protected override Metadata ResponseTrailersCore => Metadata.Empty;

        protected override Status StatusCore { get; set; }

        protected override WriteOptions? WriteOptionsCore { get; set; }

        protected override AuthContext AuthContextCore => throw new NotSupportedException();

        protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options)
            => throw new NotSupportedException();

        protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
    }
}
