using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Client.Admin;

/// <summary>Inspects and administers a cluster through the gRPC port of any of its nodes. Thread-safe.</summary>
public sealed partial class AdminClient : IDisposable
{
    /// <summary>Enough for all identities and policies in one response.</summary>
    private const int ResponseBytesMax = 32 * 1024 * 1024;

    /// <summary>Includes the TLS handshake, which takes seconds in a process that starts on a busy machine.</summary>
    private static readonly TimeSpan s_connectDuration = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan s_answerDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_regionsDuration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_verifyDuration = TimeSpan.FromMinutes(15);

    private readonly GrpcChannel _channel;
    private readonly bool _isConfidential;
    private readonly Protocol.Admin.AdminClient _cluster;
    private readonly RegionAdmin.RegionAdminClient _regions;

    /// <summary>Creates a client that sends unsigned requests in plaintext.</summary>
    /// <param name="endpoint">A node's gRPC endpoint, as host:port.</param>
    public AdminClient(string endpoint)
        : this(endpoint, new ClientSecurity())
    {
    }

    /// <summary>Creates a client with the given credentials and TLS settings.</summary>
    /// <param name="endpoint">A node's gRPC endpoint, as host:port.</param>
    public AdminClient(string endpoint, ClientSecurity security)
    {
        security.Check();
        Endpoint = endpoint;
        ChannelSettings settings = security.ApplyTo(
            new() { ConnectDuration = s_connectDuration, PassesTraces = true, ReceiveBytesMax = ResponseBytesMax },
            TimeProvider.System);
        _channel = GrpcChannels.Open(endpoint, settings);
        _isConfidential = GrpcChannels.IsConfidential(endpoint, settings);
        _cluster = new Protocol.Admin.AdminClient(_channel);
        _regions = new RegionAdmin.RegionAdminClient(_channel);
    }

    /// <summary>The gRPC endpoint that this client calls, as host:port.</summary>
    public string Endpoint { get; }

    /// <summary>Returns the status of the cluster's nodes and partition groups.</summary>
    /// <exception cref="AdminException">The node did not respond.</exception>
    public Task<ClusterStatusResponse> StatusAsync(CancellationToken token)
        => AskAsync(_cluster.ClusterStatusAsync, new ClusterStatusRequest(), s_answerDuration, token);

    /// <summary>Compares the replicas of a partition group. This reads the group's entire state.</summary>
    /// <exception cref="AdminException">The node did not respond, or the replicas could not be compared.</exception>
    public async Task<VerifyGroupResponse> VerifyAsync(uint group, CancellationToken token)
    {
        VerifyGroupResponse response = await AskAsync(
            _cluster.VerifyGroupAsync, new VerifyGroupRequest { Group = group }, s_verifyDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>
    /// Permanently removes an unreachable node, provided that other nodes can take over its replicas. Idempotent.
    /// </summary>
    /// <inheritdoc cref="RemoveNodeAsync(ulong, bool, CancellationToken)" path="/exception"/>
    public Task<NodeDefinition> RemoveNodeAsync(ulong node, CancellationToken token)
        => RemoveNodeAsync(node, isForced: false, token);

    /// <summary>Permanently removes a node. Idempotent.</summary>
    /// <param name="isForced">Whether to remove the node even if it is reachable or no other node can take over its
    /// replicas.</param>
    /// <exception cref="AdminException">The contacted node did not respond, or the cluster rejected the
    /// removal.</exception>
    public async Task<NodeDefinition> RemoveNodeAsync(ulong node, bool isForced, CancellationToken token)
    {
        RemoveNodeResponse response = await AskAsync(
            _cluster.RemoveNodeAsync, new RemoveNodeRequest { Node = node, Force = isForced }, s_answerDuration, token);
        return response.Refusal.Length == 0 ? response.Node : throw new AdminException(response.Refusal);
    }

    /// <summary>
    /// Transfers the leadership of a partition group to a node that has a voting replica of the group.
    /// </summary>
    /// <exception cref="AdminException">The contacted node did not respond, or the transfer failed.</exception>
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

    /// <summary>Lists the transactions that span partition groups and currently hold locks, oldest first.</summary>
    /// <exception cref="AdminException">The contacted node did not respond.</exception>
    public Task<ListTransactionsResponse> ListTransactionsAsync(CancellationToken token)
        => AskAsync(_cluster.ListTransactionsAsync, new ListTransactionsRequest(), s_answerDuration, token);

    /// <summary>Releases the locks of a transaction whose coordinator group is permanently lost.</summary>
    /// <param name="who">The operator's name, which is written to the cluster's logs.</param>
    /// <returns>The partition groups in which the locks were released.</returns>
    /// <exception cref="AdminException">The contacted node did not respond, or the transaction's outcome can still be
    /// determined.</exception>
    public async Task<IReadOnlyList<uint>> ReleaseTransactionAsync(string id, string who, CancellationToken token)
    {
        ReleaseTransactionResponse response = await AskAsync(
            _cluster.ReleaseTransactionAsync, new ReleaseTransactionRequest { Id = id, Operator = who },
            s_answerDuration, token);
        return response.Refusal.Length == 0 ? response.Groups : throw new AdminException(response.Refusal);
    }

    /// <summary>
    /// Connects this cluster's region to another region, in both directions. Idempotent. Like all region operations,
    /// this must be sent to a node with the replicator role.
    /// </summary>
    /// <exception cref="AdminException">One of the regions did not respond or rejected the request.</exception>
    public async Task<AddRegionResponse> AddRegionAsync(
        string name, IEnumerable<string> endpoints, CancellationToken token)
    {
        AddRegionResponse response = await AskAsync(
            _regions.AddRegionAsync, new AddRegionRequest { Name = name, Endpoints = { endpoints } }, s_regionsDuration,
            token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Disconnects this cluster's region from another region, in both directions.</summary>
    /// <param name="isLost">Whether the other region is permanently lost. If so, its table replicas are removed with
    /// it, even protected ones.</param>
    /// <exception cref="AdminException">The node did not respond, the region is still in use, or it was declared lost
    /// but is not.</exception>
    public Task<RemoveRegionResponse> RemoveRegionAsync(string name, bool isLost, CancellationToken token)
        => RemoveRegionAsync(new RemoveRegionRequest { Name = name, Lost = isLost }, token);

    /// <summary>Disconnects this cluster's region from another region, with all options of the request.</summary>
    /// <exception cref="AdminException">The node did not respond or rejected the request.</exception>
    public async Task<RemoveRegionResponse> RemoveRegionAsync(RemoveRegionRequest request, CancellationToken token)
    {
        RemoveRegionResponse response = await AskAsync(_regions.RemoveRegionAsync, request, s_regionsDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Lets a region that was rolled back copy its global tables again.</summary>
    /// <exception cref="AdminException">The node did not respond, or the region cannot rejoin.</exception>
    public async Task<RejoinRegionResponse> RejoinRegionAsync(RejoinRegionRequest request, CancellationToken token)
    {
        RejoinRegionResponse response = await AskAsync(_regions.RejoinRegionAsync, request, s_regionsDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Makes this region's replica of a strongly consistent table independent, after its owner was lost. It
    /// may lack the last writes.</summary>
    /// <exception cref="AdminException">The node did not respond, or the table cannot be promoted.</exception>
    public Task PromoteTableAsync(string table, CancellationToken token) => ClaimAndPromoteAsync(table, token);

    /// <inheritdoc cref="PromoteTableAsync"/>
    /// <returns>One sentence for each region that could not confirm that it has not promoted the table too.</returns>
    public async Task<IReadOnlyList<string>> ClaimAndPromoteAsync(string table, CancellationToken token)
    {
        PromoteTableResponse response = await AskAsync(
            _regions.PromoteTableAsync, new PromoteTableRequest { Table = table }, s_regionsDuration, token);
        return response.Refusal.Length == 0 ? response.Doubts : throw new AdminException(response.Refusal);
    }

    /// <summary>Returns the status of the regions, and asks them about the tables that this one has promoted or can
    /// promote.</summary>
    /// <exception cref="AdminException">The node did not respond.</exception>
    public Task<RegionStatusResponse> CheckPromotionsAsync(CancellationToken token) => AskAsync(
        _regions.RegionStatusAsync, new RegionStatusRequest { ChecksPromotions = true }, s_regionsDuration, token);

    /// <summary>Deletes a stretch cluster's copy of a table that no region has any more.</summary>
    /// <exception cref="AdminException">The node did not respond, or the table is still in use.</exception>
    public async Task DiscardTableAsync(string table, CancellationToken token)
    {
        DiscardTableResponse response = await AskAsync(
            _regions.DiscardTableAsync, new DiscardTableRequest { Table = table }, s_regionsDuration, token);
        if (response.Refusal.Length > 0)
        {
            throw new AdminException(response.Refusal);
        }
    }

    /// <summary>Returns the other regions and the progress of replication to them.</summary>
    /// <exception cref="AdminException">The node did not respond.</exception>
    public Task<RegionStatusResponse> RegionStatusAsync(CancellationToken token)
        => AskAsync(_regions.RegionStatusAsync, new RegionStatusRequest(), s_answerDuration, token);

    /// <summary>Compares a table with its replica in another region. This reads both in full.</summary>
    /// <param name="limit">The maximum number of differing keys to report.</param>
    /// <exception cref="AdminException">The node did not respond, or the replicas could not be compared.</exception>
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

    /// <summary>Closes the connection to the node.</summary>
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
            string reason = late.IsCancellationRequested ? $"no response within {patience.TotalSeconds} s"
                : GrpcChannels.FindTlsFault(e.Status.DebugException) is { } fault ? fault
                : e.Status is { StatusCode: StatusCode.Unavailable, DebugException: not null }
                    ? "no server is reachable at this address"
                : e.Status.Detail.Length == 0 ? $"the call ended with status {e.StatusCode}"
                : e.StatusCode == StatusCode.Unimplemented
                    ? "this port has no admin API. Check that it is not the node port"
                : e.Status.Detail;
            throw new AdminException($"{Endpoint}: {reason}", e);
        }
    }
}
