using System.Globalization;
using DynaCluster.Model;
using DynaCluster.Node.Transactions;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Protocol.Security;
using DynaCluster.Routing;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// The operator's gRPC API for the cluster. Any node serves it, and queries the other nodes as needed.
/// </summary>
internal sealed class AdminService(AdminServiceParts parts) : Protocol.Admin.AdminBase
{
    private const int UtcOffsetMinutesMax = 14 * 60;

    private readonly TransactionAdmin _transactions = new(parts.View, parts.Cluster, parts.Events);
    private readonly ClusterSurvey _survey =
        new(parts.Identity, parts.View, parts.Clients, parts.Node.Member.Fitness.Heard);

    public override async Task<ClusterStatusResponse> ClusterStatus(
        ClusterStatusRequest request, ServerCallContext context)
    {
        ClusterStatusResponse status = await _survey.TakeAsync(context.CancellationToken);
        status.Doubts.Add(ClusterDoubts.Of(parts.Node.Member.Guard.Doubt, parts.View.Current));
        DataSafety safety = DataSafety.Of(status);
        int offset = Math.Clamp(request.UtcOffsetMinutes, -UtcOffsetMinutesMax, UtcOffsetMinutesMax);
        status.Summary = safety.Tell(parts.Time, TimeSpan.FromMinutes(offset));
        (status.Complete, status.Writable) = (safety.IsComplete, safety.IsWritable);
        status.PoliciesUnenforced = !parts.RequiresCredentials
            && parts.View.Current is { Identities.CredentialsRequired: false, Access: var access }
            && access.Count > access.DeletedTableCount;
        return status;
    }

    public override async Task<MetricHistoryResponse> MetricHistory(
        MetricHistoryRequest request, ServerCallContext context)
    {
        NodeQueries questions = new(parts.Identity, parts.View.Current, parts.Clients);
        NodeHistory[] nodes = await Task.WhenAll(questions.Catalog.Nodes.Values.Where(questions.TakesPart)
            .OrderBy(static node => node.Id)
            .Select(node => questions.ReadMetricsAsync(node.Id, context.CancellationToken)));
        return new MetricHistoryResponse { NowMs = parts.Time.GetUtcNow().ToUnixTimeMilliseconds(), Nodes = { nodes } };
    }

    public override Task<VerifyGroupResponse> VerifyGroup(VerifyGroupRequest request, ServerCallContext context)
    {
        CatalogSnapshot catalog = parts.View.Current;
        return catalog.Placements.TryGetValue(request.Group, out GroupPlacement? placement)
            ? new GroupComparison(new NodeQueries(parts.Identity, catalog, parts.Clients), placement, parts.Time)
                .CompareAsync(context.CancellationToken)
            : Task.FromResult(new VerifyGroupResponse { Refusal = NoGroup(request.Group) });
    }

    public override async Task<RemoveNodeResponse> RemoveNode(RemoveNodeRequest request, ServerCallContext context)
    {
        CatalogRequest change = new()
        {
            RemoveNode = new RemoveNodeChange { Node = request.Node, Force = request.Force },
        };
        CatalogResponse response = await parts.ChangeCatalogAsync(change, context.CancellationToken);
        return response.ErrorType.Length > 0
            ? new RemoveNodeResponse { Refusal = response.ErrorMessage }
            : new RemoveNodeResponse { Node = response.Node };
    }

    public override async Task<ConfirmNodeResponse> ConfirmNode(ConfirmNodeRequest request, ServerCallContext context)
    {
        ConfirmNodeResponse response =
            await parts.Node.Member.Guard.ConfirmAsync(request.AcceptsLoss, context.CancellationToken);
        if (response is { Refusal: "", Outcome: "" } && parts.View.Current.Recovery.TwinTimeline.Length > 0)
        {
            JobResponse changed =
                await parts.Cluster.AskAsync(new JobRequest { TwinTimeline = "" }, context.CancellationToken);
            await parts.View.WaitForAsync(changed.Revision, context.CancellationToken);
            (response.Outcome, response.Refusal) = changed.Error is null
                ? ("The cluster resumes its Kinesis deliveries, although it is a copy.", "")
                : ("", "The catalog's leader did not respond. Check `dyna status`, and run the command again.");
        }

        return response;
    }

    public override async Task<TransferLeadershipResponse> TransferLeadership(
        TransferLeadershipRequest request, ServerCallContext context)
    {
        ClusterStatusResponse status = await _survey.TakeAsync(context.CancellationToken);
        return new TransferLeadershipResponse
        {
            Refusal = await TransferAsync(status, request, context.CancellationToken),
        };
    }

    public override Task<ListTransactionsResponse> ListTransactions(
        ListTransactionsRequest request, ServerCallContext context)
        => _transactions.ListAsync(context.CancellationToken);

    public override Task<ReleaseTransactionResponse> ReleaseTransaction(
        ReleaseTransactionRequest request, ServerCallContext context)
        => _transactions.ReleaseAsync(request, context.CancellationToken);

    public override Task<EncryptionStatusResponse> EncryptionStatus(
        EncryptionStatusRequest request, ServerCallContext context)
        => new EncryptionAdmin(parts).StatusAsync(context.CancellationToken);

    public override Task<RotateDataKeysResponse> RotateDataKeys(
        RotateDataKeysRequest request, ServerCallContext context)
        => new EncryptionAdmin(parts).RotateAsync(context.FindOrigin(), context.CancellationToken);

    public override Task<TaskResponse> BeginTask(BeginTaskRequest request, ServerCallContext context)
        => new TaskAdmin(parts, context.FindOrigin()).BeginAsync(request, context.CancellationToken);

    public override Task<TaskResponse> CancelTask(CancelTaskRequest request, ServerCallContext context)
        => new TaskAdmin(parts, context.FindOrigin())
            .ChangeAsync(new TopologyChange { Cancel = request.Id }, context.CancellationToken);

    public override Task<InspectNodesResponse> InspectNodes(InspectNodesRequest request, ServerCallContext context)
        => new NodeInspections(parts).InspectAsync(request, context.CancellationToken);

    public override Task<SetLogLevelResponse> SetLogLevel(SetLogLevelRequest request, ServerCallContext context)
        => new NodeInspections(parts).SetLogLevelAsync(request, context.CancellationToken);

    private static string NoGroup(uint group) => $"there is no group {group}";

    /// <returns>The reason why leadership was not transferred; empty on success.</returns>
    private async Task<string> TransferAsync(
        ClusterStatusResponse status, TransferLeadershipRequest request, CancellationToken token)
    {
        GroupReport? group = status.Groups.FirstOrDefault(one => one.Group == request.Group);
        ReplicaReport? target = group?.Replicas.FirstOrDefault(replica => replica.Node == request.Node);
        if (group is null)
        {
            return NoGroup(request.Group);
        }

        if (target is not { Voter: true })
        {
            return $"node {request.Node} has no voting replica of group {request.Group}";
        }

        if (group.LeaderNode == 0)
        {
            return $"group {request.Group} has no leader at the moment";
        }

        if (group.LeaderNode == request.Node)
        {
            return "";
        }

        if (target.State is { Damage: ReplicaDamage.Unreadable or ReplicaDamage.Outvoted })
        {
            return $"node {request.Node} cannot lead: its replica is damaged";
        }

        switch (status.Nodes.First(node => node.Definition.Id == request.Node))
        {
            case { ClockOff: true } off:
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"node {request.Node} cannot lead: its clock is off by {off.ClockAheadUs / 1e6:F3} s");
            case var node when node.Definition.DeclinesLeadership(parts.Time.GetUtcNow()):
                return $"node {request.Node} cannot lead: it is being drained, or has only just returned";
            case { DiskGivesWay: true }:
                return $"node {request.Node} cannot lead: its disk is nearly full";
            case { DiskSlow: true }:
                return $"node {request.Node} cannot lead: its disk hangs or is slow";
        }

        NodeReport leader = status.Nodes.First(node => node.Definition.Id == group.LeaderNode);
        try
        {
            TransferResponse response = await parts.Clients.To(leader.Definition.NodeAddress)
                .TransferLeadershipAsync(parts.Identity.Cluster, request.Group, target.Replica, token);
            return response.Transferred
                ? ""
                : $"node {group.LeaderNode} did not transfer the leadership: {response.Reason}";
        }
        catch (IOException e)
        {
            return $"the leader, node {group.LeaderNode}, is unreachable: {e.Message}";
        }
    }
}

/// <summary>Dependencies of <see cref="AdminService"/>.</summary>
/// <param name="RequiresCredentials">The node was started with authentication on.</param>
internal sealed record AdminServiceParts(
    ClusterNode Node, ClusterClients Clients, TimeProvider Time, ILogger Events, bool RequiresCredentials)
{
    public NodeIdentity Identity => Node.Identity;

    public CatalogView View => Node.Host.Catalog;

    public IPartitionChannel Cluster => Node.Partitions;

    /// <summary>Operators often act just after a node has died, so this waits a few seconds for an election.</summary>
    public async Task<CatalogResponse> ChangeCatalogAsync(CatalogRequest change, CancellationToken token)
    {
        long begun = Time.GetTimestamp();
        CatalogResponse response = await Cluster.AskAsync(change, token);
        while (response.NotApplied && Time.GetElapsedTime(begun) < TimeSpan.FromSeconds(5))
        {
            await Task.Delay(Limits.JoinPause, Time, token);
            response = await Cluster.AskAsync(change, token);
        }

        return response;
    }
}
