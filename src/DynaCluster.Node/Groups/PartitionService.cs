using DynaCluster.Capacity.Services;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Groups;

/// <summary>Dispatches routers' requests to this node's groups. In-process calls copy no bytes.</summary>
/// <param name="askNodesAsync">Returns the statuses of the nodes that respond.</param>
public sealed class PartitionService(
    ReplicaTable replicas, GroupSettings groups, TimeProvider time, ILogger events,
    Func<CancellationToken, Task<IReadOnlyList<NodeStatus>>> askNodesAsync)
    : IPartitionChannel
{
    private readonly CatalogView _view = replicas.Catalog;

    /// <summary>The approximate number of reads of items. Concurrent increments may be lost.</summary>
    private long _reads;

    public ReplicaTable Replicas { get; } = replicas;

    public NodeMetrics Metrics { get; } = new();

    public NodeCapacity Capacity { get; } =
        new(replicas.Catalog, time, group => replicas.Find(group)?.Sequencer.Leadership);

    /// <summary>The same service for requests from other nodes, which are shed while this node is overloaded.</summary>
    public IPartitionChannel ForOtherNodes => new SheddingChannel(this, Capacity.Requests);

    /// <summary>Grows with each read of items and each log entry that this node's data groups handle.</summary>
    public long Activity => _reads + Replicas.Unordered
        .Where(static replica => replica.Group != CatalogAuthority.Group).Sum(static one => one.State.AppliedIndex);

    internal CatalogAuthority Catalog { get; } =
        new(replicas, replicas.Catalog, time, groups.Ttl.ChangeInterval, groups.SeedHold)
        {
            AskNodesAsync = askNodesAsync,
            Events = events,
        };

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
    {
        _reads += request is GetRequest or RangeRequest or TransactReadRequest or VectorSearchRequest ? 1 : 0;
        Metrics.Requested(request.Name);
        return request switch
        {
            CatalogRequest change => ChangeCatalogAsync(change, token),
            CapacityRequest { IsForNode: true } own => SendToNodeAsync(own, token),
            _ => SendToGroupAsync(request, token),
        };
    }

    private async ValueTask<IGroupAnswer> SendToGroupAsync(IGroupRequest request, CancellationToken token)
    {
        if (Replicas.Find(request.Group) is not { } replica || !replica.Gate.TryEnter())
        {
            return request.Refused(RequestErrors.NotApplied());
        }

        try
        {
            ulong epoch = request.RangeEpoch;
            if (epoch != 0 && epoch != replica.State.Meta.RangeEpoch)
            {
                return RejectRange(replica, request);
            }

            // Only the leader rejects a write for lack of space. A follower redirects the caller instead.
            if (!request.IsRead && replica.IsServing && replica.Core.Disk.Check(request) is { } full)
            {
                return request.Refused(RequestErrors.Refused(full));
            }

            if (request is WriteRequest or TransactRequest or LocksRequest { NeedsZones: true }
                && _view.Current.Cluster.IsStretch() && !_view.Current.SpansZones(replica.Log.Members.Voters))
            {
                return request.Refused(RequestErrors.NotApplied());
            }

            if (request is RangeRequest { Index: >= GlobalIndexSchema.FirstId, ContinuesPage: false, Consistent: false }
                or VectorSearchRequest && replica.IsAlone)
            {
                await IndexCatchUp.WaitAsync(Replicas, request.Target!.Table, replica.Core.Time, token);
            }

            IGroupAnswer response = request switch
            {
                JobRequest job => await CatalogJobs.AnswerAsync(replica, _view, job, Catalog.Audit, token),
                CapacityRequest { Group: CatalogAuthority.Group } query
                    => await ReadCatalogAsync(replica, query, token),
                CapacityRequest report => await SendToNodeAsync(report, token),
                _ => Capacity.Requests.Admit(request) is { } throttle
                    ? request.Refused(RequestErrors.Refused(ApiErrors.Throttled(throttle)))
                    : await replica.AnswerAsync(request, token),
            };

            // A split during a read may have deleted keys, so the range is checked last (hazard E1). The sequencer has
            // checked the requests that must not be repeated.
            if (epoch != 0 && epoch != replica.State.NextRangeEpoch
                && request is not (WriteRequest or TransactRequest or SplitRequest))
            {
                (response as IDisposable)?.Dispose();
                return RejectRange(replica, request);
            }

            NoteServed(replica, request, response);
            return response;
        }
        catch (Exception failure) when (Explain(failure, replica, request) is { } why)
        {
            return request.Refused(why);
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    private void NoteServed(GroupReplica replica, IGroupRequest request, IGroupAnswer response)
    {
        replica.Meter.Heat.Note(request, response);
        Capacity.Requests.NoteServed(request, response);
        if (response.Error is { } error)
        {
            AddRoutingHints(replica, request, error);
            Metrics.IndexWaits.Count(error);
        }
    }

    /// <returns>The response to a request that a failed store has ended; null for any other failure.</returns>
    private static RequestError? Explain(Exception failure, GroupReplica replica, IGroupRequest request)
        => failure switch
        {
            // A request reads before it writes, so nothing was applied. Another voter serves it, if there is one.
            StoreException { Fault: StoreFault.Damaged }
                => replica.IsAlone ? RequestErrors.Refused(ApiErrors.StoreDamaged) : RequestErrors.NotApplied(),

            // The log was closed while the request waited for entries that the store did not apply.
            OperationCanceledException when replica.Closing.IsCancellationRequested
                => new RequestError { Fate = request.IsRead ? RequestFate.NotApplied : RequestFate.Unknown },
            _ => null,
        };

    private async ValueTask<IGroupAnswer> SendToNodeAsync(CapacityRequest request, CancellationToken token)
        => await Capacity.AnswerAsync(request, token) ?? new CapacityResponse { Error = RequestErrors.NotApplied() };

    private async Task<IGroupAnswer> ReadCatalogAsync(
        GroupReplica replica, CapacityRequest query, CancellationToken token)
        => await replica.ConfirmAsync(token)
            ? await replica.Core.Reads.RunLargeAsync(0, () => Capacity.Read(replica.State, query))
            : new CapacityResponse { Error = RequestErrors.NotApplied() };

    private async ValueTask<IGroupAnswer> ChangeCatalogAsync(CatalogRequest request, CancellationToken token)
    {
        CatalogResponse response = await Catalog.ChangeAsync(request, token);
        if (response.NotApplied && Replicas.Find(CatalogAuthority.Group) is { } replica)
        {
            response.LeaderNode = LeaderOf(replica);
        }

        return response;
    }

    private IGroupAnswer RejectRange(GroupReplica replica, IGroupRequest request)
    {
        RequestError error = RequestErrors.StaleRange(replica.State.NextRangeEpoch);
        AddRoutingHints(replica, request, error);
        return request.Refused(error);
    }

    /// <summary>
    /// Adds routing hints to an error: the leader's node if the request reached the wrong node, and the group's range
    /// if the request named another range.
    /// </summary>
    private void AddRoutingHints(GroupReplica replica, IGroupRequest request, RequestError error)
    {
        if (error.Range is { } range && _view.Current.Map?.Find(replica.Group) is { } owned)
        {
            (range.LowHash, range.HighHash) = owned;
            error.Splits.Add(_view.Current.Cluster.Splits
                .Where(split => split.Parent == replica.Group && split.RangeEpoch >= request.RangeEpoch));
        }

        if (error.Fate == RequestFate.NotApplied && !replica.IsServing)
        {
            error.LeaderNode = LeaderOf(replica);
        }
    }

    private ulong LeaderOf(GroupReplica replica)
        => _view.Current.NodesByReplica.GetValueOrDefault(replica.Log.LeaderReplica);
}
