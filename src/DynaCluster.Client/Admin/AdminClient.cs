using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Client.Admin;

/// <summary>Looks at a cluster and changes it, through the gRPC port of any of its nodes. Thread-safe.</summary>
public sealed partial class AdminClient : IDisposable
{
    /// <summary>Includes the TLS handshake, which takes seconds in a process that starts on a busy machine.</summary>
    private static readonly TimeSpan s_connectDuration = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan s_answerDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_regionsDuration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_verifyDuration = TimeSpan.FromMinutes(15);

    private readonly GrpcChannel _channel;
    private readonly bool _isConfidential;
    private readonly Protocol.Admin.AdminClient _cluster;
    private readonly RegionAdmin.RegionAdminClient _regions;

    /// <param name="endpoint">host:port.</param>
    public AdminClient(string endpoint)
        : this(endpoint, new ClientSecurity())
    {
    }

    /// <param name="endpoint">host:port.</param>
    public AdminClient(string endpoint, ClientSecurity security)
    {
        security.Check();
        Endpoint = endpoint;
        ChannelSettings settings = security.ApplyTo(
            new ChannelSettings { ConnectDuration = s_connectDuration, PassesTraces = true }, TimeProvider.System);
        _channel = GrpcChannels.Open(endpoint, settings);
        _isConfidential = GrpcChannels.IsConfidential(endpoint, settings);
        _cluster = new Protocol.Admin.AdminClient(_channel);
        _regions = new RegionAdmin.RegionAdminClient(_channel);
    }

    public string Endpoint { get; }

    /// <exception cref="AdminException">The node did not answer.</exception>
    public Task<ClusterStatusResponse> StatusAsync(CancellationToken token)
        => AskAsync(_cluster.ClusterStatusAsync, new ClusterStatusRequest(), s_answerDuration, token);

    /// <summary>Compares the replicas of a group; reads its whole state.</summary>
    /// <exception cref="AdminException">The node did not answer, or nothing could be compared.</exception>
    public async Task<VerifyGroupResponse> VerifyAsync(uint group, CancellationToken token)
    {
        VerifyGroupResponse response = await AskAsync(
            _cluster.VerifyGroupAsync, new VerifyGroupRequest { Group = group }, s_verifyDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Removes a silent node for good, if others can take its replicas. Idempotent.</summary>
    /// <inheritdoc cref="RemoveNodeAsync(ulong, bool, CancellationToken)" path="/exception"/>
    public Task<NodeDefinition> RemoveNodeAsync(ulong node, CancellationToken token)
        => RemoveNodeAsync(node, isForced: false, token);

    /// <summary>Removes a node for good. Idempotent.</summary>
    /// <param name="isForced">Though it answers, or nobody can take its replicas.</param>
    /// <exception cref="AdminException">The node that was asked did not answer, or the cluster refuses it.</exception>
    public async Task<NodeDefinition> RemoveNodeAsync(ulong node, bool isForced, CancellationToken token)
    {
        RemoveNodeResponse response = await AskAsync(
            _cluster.RemoveNodeAsync, new RemoveNodeRequest { Node = node, Force = isForced }, s_answerDuration, token);
        return response.Refusal.Length == 0 ? response.Node : throw new AdminException(response.Refusal);
    }

    /// <summary>Hands the leadership of a group to a node that has a voting replica of it.</summary>
    /// <exception cref="AdminException">The node that was asked did not answer, or it was not handed over.</exception>
    public async Task TransferLeadershipAsync(uint group, ulong node, CancellationToken token)
    {
        TransferLeadershipResponse response = await AskAsync(
            _cluster.TransferLeadershipAsync, new TransferLeadershipRequest { Group = group, Node = node },
            s_answerDuration, token);
        if (response.Refusal.Length > 0)
        {
            throw new AdminException(response.Refusal);
        }
    }

    /// <summary>What transactions of several groups hold, the oldest first.</summary>
    /// <exception cref="AdminException">The node that was asked did not answer.</exception>
    public Task<ListTransactionsResponse> ListTransactionsAsync(CancellationToken token)
        => AskAsync(_cluster.ListTransactionsAsync, new ListTransactionsRequest(), s_answerDuration, token);

    /// <summary>Frees the items of a transaction whose deciding group is lost for good.</summary>
    /// <param name="who">Is written to the logs of the cluster.</param>
    /// <returns>The groups where they are free.</returns>
    /// <exception cref="AdminException">The node that was asked did not answer, or the outcome can be had.</exception>
    public async Task<IReadOnlyList<uint>> ReleaseTransactionAsync(string id, string who, CancellationToken token)
    {
        ReleaseTransactionResponse response = await AskAsync(
            _cluster.ReleaseTransactionAsync, new ReleaseTransactionRequest { Id = id, Operator = who },
            s_answerDuration, token);
        return response.Refusal.Length == 0 ? response.Groups : throw new AdminException(response.Refusal);
    }

    /// <summary>Introduces the cluster's region and another one to each other. Idempotent. Asked, like everything about
    /// regions, of a node that has the role replicator.</summary>
    /// <exception cref="AdminException">One of them does not answer, or refuses.</exception>
    public async Task<AddRegionResponse> AddRegionAsync(
        string name, IEnumerable<string> endpoints, CancellationToken token)
    {
        AddRegionResponse response = await AskAsync(
            _regions.AddRegionAsync, new AddRegionRequest { Name = name, Endpoints = { endpoints } }, s_regionsDuration,
            token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Makes the cluster's region and another one forget each other.</summary>
    /// <param name="isLost">For good: its replicas are given up with it, whatever protects them.</param>
    /// <exception cref="AdminException">The node did not answer, the region is in use, or it is not lost.</exception>
    public async Task<RemoveRegionResponse> RemoveRegionAsync(string name, bool isLost, CancellationToken token)
    {
        RemoveRegionResponse response = await AskAsync(
            _regions.RemoveRegionAsync, new RemoveRegionRequest { Name = name, Lost = isLost }, s_regionsDuration,
            token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>The other regions, and how far they are.</summary>
    /// <exception cref="AdminException">The node did not answer.</exception>
    public Task<RegionStatusResponse> RegionStatusAsync(CancellationToken token)
        => AskAsync(_regions.RegionStatusAsync, new RegionStatusRequest(), s_answerDuration, token);

    /// <summary>Compares a table with its replica in another region; reads all of both.</summary>
    /// <param name="limit">Keys that are to be named.</param>
    /// <exception cref="AdminException">The node did not answer, or they could not be compared.</exception>
    public async Task<VerifyTableResponse> VerifyTableAsync(
        string table, string region, int limit, CancellationToken token)
    {
        VerifyTableResponse response = await AskAsync(
            _regions.VerifyTableAsync,
            new VerifyTableRequest { Table = table, Region = region, Limit = (uint)limit },
            s_verifyDuration,
            token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    public void Dispose() => _channel.Dispose();

    private async Task<TResponse> AskAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> call, TRequest request, TimeSpan patience,
        CancellationToken token)
    {
        using CancellationTokenSource late = new(patience, TimeProvider.System);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        try
        {
            return await call(request, new CallOptions(cancellationToken: ending.Token));
        }
        catch (RpcException) when (token.IsCancellationRequested)
        {
            throw new OperationCanceledException(token);
        }
        catch (RpcException e)
        {
            string reason = late.IsCancellationRequested ? $"no answer within {patience.TotalSeconds} s"
                : GrpcChannels.FindTlsFault(e.Status.DebugException) is { } fault ? fault
                : e.StatusCode == StatusCode.Unavailable ? "no server answers there"
                : e.Status.Detail.Length == 0 ? $"the call ended with status {e.StatusCode}"
                : e.StatusCode == StatusCode.Unimplemented ? "operators are not served there: is it the node port?"
                : e.Status.Detail;
            throw new AdminException($"{Endpoint}: {reason}", e);
        }
    }
}
