using DynaCluster.Consensus.Links;
using DynaCluster.Model;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Node.Cluster;

/// <summary>Client for querying one other node about itself and its cluster. Thread-safe.</summary>
public sealed class ClusterClient : IClusterPeer, IDisposable
{
    /// <summary>The timeout of a keyring or access report call, including connecting to the other node.</summary>
    private static readonly TimeSpan s_accessAnswerDuration = TimeSpan.FromSeconds(4);

    /// <summary>The timeouts of a status call to another node, and of a call that changes something.</summary>
    internal static readonly TimeSpan ClusterAnswerDuration = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan ClusterJoinDuration = TimeSpan.FromSeconds(10);

    /// <summary>How long a node may take to read all of a group's data for its digest.</summary>
    private static readonly TimeSpan s_clusterDigestDuration = TimeSpan.FromMinutes(10);

    private readonly GrpcChannel _channel;
    private readonly Protocol.Cluster.ClusterClient _node;
    private readonly TimeProvider _time;

    /// <summary>The last run at this address that a probe has found to be supported.</summary>
    private ulong _supportedRun;
    private volatile bool _isOlder; // at the last meeting

    /// <param name="address">The other node's node port, as host:port.</param>
    public ClusterClient(string address, TimeProvider time, ChannelTls? tls = null, ulong run = 0)
    {
        Address = address;
        _time = time;
        _channel = GrpcChannels.Open(
            address,
            new ChannelSettings
            {
                ConnectDuration = Limits.LinkConnectDuration,
                PingDelay = Limits.LinkPingDelay,
                PingDuration = Limits.LinkPingDuration,
                ReceiveBytesMax = int.MaxValue, // a copy of the catalog is one message, on a stream of its own
                Tls = tls,
                Run = run,
            });
        _node = new Protocol.Cluster.ClusterClient(_channel);
    }

    public string Address { get; }

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    /// <summary>The first call also waits for the handshakes of TCP, TLS and HTTP/2.</summary>
    private TimeSpan AnswerDuration => Timing.Extend(ClusterAnswerDuration, roundTrips: 4);

    /// <summary>Encodes a cluster's id for requests.</summary>
    public static ByteString NameOf(Guid cluster) => ByteString.CopyFrom(cluster.ToByteArray(bigEndian: true));

    public Task<HelloResponse> HelloAsync(CancellationToken token)
        => CallAsync(_node.HelloAsync, new HelloRequest(), AnswerDuration, token);

    public Task<HelloResponse> IdentifyAsync(CancellationToken token) => CallAsync(
        (request, options) => _node.HelloAsync(request, options.WithHeaders([new(RunHeader.Name, "0")])),
        new HelloRequest(), Limits.MeetingDuration, token);

    /// <summary>A node calls only those that it has met, so an older program is never met.</summary>
    public async Task<Greeting> MeetAsync(Greeting own, CancellationToken token)
    {
        Greeting peer = await CallAsync(_node.MeetAsync, own, Limits.MeetingDuration, token);
        return await IsOlderAsync(peer, token) is var isOlder && isOlder == false ? peer
            : throw new IOException(isOlder is null ? "it does not tell its version" : $"it {OlderPrograms.Rejection}");
    }

    /// <returns>Whether the process at this address, which has sent the greeting, is too old; null: unknown.</returns>
    public async ValueTask<bool?> IsOlderAsync(Greeting peer, CancellationToken token)
    {
        if (peer is not { ProgramLevel: 0, IsAdmitted: true } || peer.Run == Volatile.Read(ref _supportedRun))
        {
            return _isOlder = false;
        }

        bool? isOlder = await ProbeProgramAsync(Guid.Parse(peer.ClusterId), token);
        _isOlder = isOlder == true;
        if (isOlder == false)
        {
            Volatile.Write(ref _supportedRun, peer.Run);
        }

        return isOlder;
    }

    /// <returns>Whether the node's program is too old; null if the node does not tell in time.</returns>
    public async Task<bool?> ProbeProgramAsync(Guid cluster, CancellationToken token)
    {
        using CancellationTokenSource late = new(AnswerDuration, _time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            return await OlderPrograms.ProbeAsync(_channel.CreateCallInvoker(), cluster, ending.Token);
        }
        catch (RpcException)
        {
            token.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <inheritdoc cref="HelloAsync"/>
    public Task<JoinResponse> JoinAsync(JoinRequest request, CancellationToken token)
        => CallAsync(_node.JoinAsync, request, ClusterJoinDuration, token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<NodeStatus> StatusAsync(Guid cluster, CancellationToken token) => CallAsync(
        _node.StatusAsync, new NodeStatusRequest { ClusterId = NameOf(cluster) }, AnswerDuration,
        token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<NodeHistory> ReadMetricsAsync(Guid cluster, CancellationToken token) => CallAsync(
        _node.HistoryAsync, new NodeStatusRequest { ClusterId = NameOf(cluster) }, AnswerDuration,
        token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<NodeEncryption> EncryptionAsync(Guid cluster, CancellationToken token) => CallAsync(
        _node.EncryptionAsync, new NodeStatusRequest { ClusterId = NameOf(cluster) }, AnswerDuration,
        token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<NodeInspection> InspectAsync(NodeInspectionRequest request, CancellationToken token)
        => CallAsync(_node.InspectAsync, request, ClusterJoinDuration, token);

    public Task<TransferResponse> TransferLeadershipAsync(
        Guid cluster, uint group, ulong replica, CancellationToken token)
        => CallAsync(
            _node.TransferLeadershipAsync,
            new TransferRequest { ClusterId = NameOf(cluster), Group = group, Replica = replica },
            ClusterJoinDuration, token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<DigestResponse> DigestAsync(DigestRequest request, CancellationToken token)
        => CallAsync(
            _node.DigestAsync, request, request.Paced ? Limits.CheckInterval : s_clusterDigestDuration, token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<VerdictRecorded> RecordVerdictAsync(ComparisonVerdict verdict, CancellationToken token)
        => CallAsync(_node.RecordVerdictAsync, verdict, ClusterJoinDuration, token);

    /// <inheritdoc cref="HelloAsync"/>
    public Task<NodeAuthReport> ReportAccessAsync(NodeAuthRequest request, CancellationToken token) => CallAsync(
        new NodeAccess.NodeAccessClient(_channel).ReportAsync, request, s_accessAnswerDuration, token);

    /// <summary>Call it only on a channel that keeps the keys confidential.</summary>
    /// <inheritdoc cref="HelloAsync" path="/exception"/>
    public Task<SealingKeys> ExchangeKeyringAsync(SealingKeys own, CancellationToken token) => CallAsync(
        new NodeAccess.NodeAccessClient(_channel).ExchangeKeyringAsync, own, s_accessAnswerDuration, token);

    public IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(Guid cluster, CancellationToken token)
        => WatchCatalogAsync(new CatalogWatchRequest { ClusterId = NameOf(cluster) }, token);

    /// <summary>Returns a copy of the catalog for each change, until the call is cancelled or the connection ends.
    /// </summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public async IAsyncEnumerable<CatalogCopy> WatchCatalogAsync(
        CatalogWatchRequest request,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken token)
    {
        using AsyncServerStreamingCall<CatalogCopy> call = _node.WatchCatalog(request, cancellationToken: token);
        while (true)
        {
            try
            {
                if (!await call.ResponseStream.MoveNext(token))
                {
                    yield break;
                }
            }
            catch (RpcException e) when (!token.IsCancellationRequested)
            {
                throw new IOException(ReasonOf(e), e);
            }
            catch (RpcException)
            {
                throw new OperationCanceledException(token);
            }

            yield return call.ResponseStream.Current;
        }
    }

    public void Dispose() => _channel.Dispose();

    /// <summary>A node that has not joined a cluster yet returns a status code without a message.</summary>
    private static string ReasonOf(RpcException failure)
        => failure.Status.Detail is { Length: > 0 } detail ? detail : failure.StatusCode.ToString();

    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request, TimeSpan timeout,
        CancellationToken token)
    {
        using CancellationTokenSource late = new(timeout, _time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            return await call(request, new CallOptions(cancellationToken: ending.Token));
        }
        catch (RpcException e) when (!token.IsCancellationRequested)
        {
            throw new IOException(
                late.IsCancellationRequested ? $"no response within {timeout.TotalSeconds} s"
                    : _isOlder ? $"its version is older than {FeatureLevels.OldestVersion}. Start it with this version"
                    : e.Status.DebugException?.GetBaseException().Message ?? ReasonOf(e),
                e);
        }
        catch (RpcException)
        {
            throw new OperationCanceledException(token);
        }
    }
}
