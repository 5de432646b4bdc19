using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Routing;

/// <summary>
/// The router's client for partition groups. Finds the group, retries requests that were not applied (bounded, with
/// jitter, within the token's deadline), and converts rejections to DynamoDB errors. If a group's range differs from
/// the map, it retries with a newer map. An unknown outcome becomes an InternalServerError and is never retried.
/// Thread-safe.
/// </summary>
public sealed class PartitionClient
{
    /// <summary>The error type from a group whose range differs from the one that the request was built for.</summary>
    public const string StaleRangeType = "StaleRange";

    /// <summary>The error type from a group that has a newer schema of the table than the request.</summary>
    public const string StaleSchemaType = "StaleSchema";

    /// <summary>The error type from a leader that currently has no capacity for the request.</summary>
    public const string BusyType = "Busy";

    private readonly IPartitionChannel _channel;
    private readonly TimeProvider _time;
    private readonly Polly.ResiliencePipeline _retries;
    private long _lastRequestId;

    /// <param name="random">Used under a dedicated lock.</param>
    public PartitionClient(
        IPartitionChannel channel, IClusterView cluster, TimeProvider time, Random random,
        int retriesMax = Limits.RoutingRetriesMax)
    {
        _channel = channel;
        Cluster = cluster;
        _time = time;
        _lastRequestId = random.NextInt64(); // a random start avoids other routers' ids
        _retries = NotAppliedRetry.Create(time, random, () => cluster.IsIsolated, retriesMax);
    }

    public IClusterView Cluster { get; }

    /// <inheritdoc cref="IClusterView.Map"/>
    public PartitionMap? Map => Cluster.Map;

    internal TimeProvider Time => _time;

    /// <param name="hash">KeyCodec.Hash of the partition key; sets the target's group.</param>
    public ValueTask<Outcome<TAnswer>> AskAsync<TAnswer>(
        ulong hash, IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
        => AskAsync(new Route(request, hash), request, token);

    /// <summary>The request names its group. If the group has split since the request's range epoch, the error is
    /// <see cref="ApiErrors.RangeChanged"/>, and <see cref="Map"/> shows the split.</summary>
    public ValueTask<Outcome<TAnswer>> AskAsync<TAnswer>(IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
        => AskAsync(new Route(request, null), request, token);

    /// <summary>Sends one request to each group. If a group has split meanwhile, it starts again.</summary>
    /// <param name="request">Makes the request for a group and the epoch of its range.</param>
    /// <returns>Responses whose ranges cover the ring, in ring order; or the first error.</returns>
    public async Task<Outcome<(uint Group, TAnswer Response)[]>> AskAllAsync<TAnswer>(
        Func<uint, ulong, IGroupRequest<TAnswer>> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
    {
        while (Map is { } map) // each repetition has a map with more groups
        {
            Outcome<TAnswer>[] all = await Task.WhenAll(
                map.Owners.Select(async one => await AskAsync(request(one.Group, one.Epoch), token))).OnContext();
            if (Array.Find(all, static one => one.Error is not null).Error is not { } error)
            {
                return map.Owners.Zip(all, static (owner, one) => (owner.Group, one.Value)).ToArray();
            }

            if (error.Code != ErrorCode.RangeChanged)
            {
                return error;
            }
        }

        return ApiErrors.NotApplied;
    }

    /// <summary>Updates this node's copy of the catalog with every change committed before the call.</summary>
    /// <returns>False if the catalog's leader did not respond.</returns>
    public async ValueTask<bool> RefreshCatalogAsync(CancellationToken token)
        => await FollowAsync(await _channel.SendAsync(Refresh(), token), token);

    /// <summary>Like RefreshCatalogAsync, but retries while the catalog has no leader.</summary>
    public async ValueTask<bool> ConfirmCatalogAsync(CancellationToken token)
        => await FollowAsync(await SendAgainAsync(new Route(Refresh(), null), token), token);

    /// <summary>Changes the catalog. Retries only if the change was not applied, because it may not be idempotent.
    /// </summary>
    /// <returns>The table as of the change, if a table was changed.</returns>
    public ValueTask<Outcome<TableDefinition>> ChangeCatalogAsync(CatalogRequest request, CancellationToken token)
        => ChangeAsync(request, null, token);

    /// <summary>Like ChangeCatalogAsync, for a table that a client named. If the response is lost, checks the catalog
    /// to learn whether the change was applied.</summary>
    public ValueTask<Outcome<TableDefinition>> ChangeTableAsync(
        string table, CatalogRequest request, CancellationToken token)
    {
        Spans.NoteTable(table);
        long id = Interlocked.Increment(ref _lastRequestId);
        return ChangeAsync(request, new TableChangeTrace(table, request, id, Cluster.FindTable), token);
    }

    /// <summary>Sends a job request to the catalog's leader, and waits until this node's copy of the catalog shows the
    /// result. The caller must first check that all nodes support jobs.</summary>
    public async ValueTask<Outcome<JobResponse>> AskJobsAsync(JobRequest request, CancellationToken token)
    {
        Outcome<JobResponse> outcome = await AskAsync(request, token);
        if (outcome.Error is null)
        {
            await Cluster.WaitForRevisionAsync(outcome.Value.Revision, token);
        }

        return outcome;
    }

    /// <returns>The revision of the resource policy that was stored or deleted.</returns>
    public async ValueTask<Outcome<string>> ChangeResourcePolicyAsync(CatalogRequest request, CancellationToken token)
    {
        IGroupAnswer answer = await SendChangeAsync(request, token);
        if (answer.Error is { } error)
        {
            return ToApiError(error, answer);
        }

        await Cluster.WaitForRevisionAsync(((CatalogResponse)answer).Revision, token);
        return ((CatalogResponse)answer).PolicyRevision;
    }

    /// <returns>Null if the group rejected the request for another reason.</returns>
    public static Throttle? ThrottleOf(RequestError error)
        => error.Throttle is { } given ? new Throttle((ThrottleCause)given.Cause, given.Table, given.Index) : null;

    /// <param name="itemBytes">The size of the item whose condition has failed.</param>
    internal static ApiError RejectionOf(RequestError error, uint itemBytes)
        => new(error.Type, ApiErrors.StatusOf(error.Type), error.Message)
        {
            Code = (ErrorCode)error.Code,
            Item = error.Item.Memory,
            ItemBytes = itemBytes,
            Throttle = ThrottleOf(error),
        };

    private async ValueTask<IGroupAnswer> SendChangeAsync(CatalogRequest request, CancellationToken token)
    {
        IGroupAnswer answer = await _channel.SendAsync(request, token);
        return answer.Error is { Fate: RequestFate.NotApplied }
            ? await SendAgainAsync(new Route(request, null), token)
            : answer;
    }

    private async ValueTask<Outcome<TableDefinition>> ChangeAsync(
        CatalogRequest request, TableChangeTrace? trace, CancellationToken token)
    {
        IGroupAnswer answer = await SendChangeAsync(request, token);
        if (answer.Error is { } error)
        {
            return error.Fate == RequestFate.Unknown && trace is not null
                && await ConfirmCatalogAsync(token) && trace.Find() is { } changed
                ? changed
                : ToApiError(error, answer);
        }

        CatalogResponse response = (CatalogResponse)answer;
        await Cluster.WaitForRevisionAsync(response.Revision, token);
        return response.Table;
    }

    private async ValueTask<bool> FollowAsync(IGroupAnswer refreshed, CancellationToken token)
    {
        if (refreshed.Error is not null)
        {
            return false;
        }

        await Cluster.WaitForRevisionAsync(((CatalogResponse)refreshed).Revision, token);
        return true;
    }

    private static CatalogRequest Refresh() => new() { Refresh = new RefreshChange() };

    private ApiError ToApiError(RequestError error, IGroupAnswer answer) => error.Fate switch
    {
        RequestFate.Refused when error.Type == StaleRangeType => ApiErrors.RangeChanged,
        RequestFate.Refused => RejectionOf(error, answer is WriteResponse write ? write.SizeBefore : 0),
        RequestFate.NotApplied when Cluster.IsIsolated => ApiErrors.NodeIsolated,
        RequestFate.NotApplied when answer is CatalogResponse => ApiErrors.Unavailable(error.Message),
        RequestFate.NotApplied => ApiErrors.NotApplied,
        _ => ApiErrors.InternalFailure,
    };

    private async ValueTask<Outcome<TAnswer>> AskAsync<TAnswer>(
        Route route, IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
    {
        if (!TryRoute(route))
        {
            return ApiErrors.NotApplied;
        }

        IGroupAnswer answer = await _channel.SendAsync(request, token);
        if (answer.Error is { Fate: RequestFate.NotApplied } refusal)
        {
            await RenewAsync(refusal, route.Request, token);
            answer = await SendAgainAsync(route, token);
        }

        if (answer is WriteResponse { AwaitsIndexes: true } && request is WriteRequest write
            && await this.WaitForIndexesAsync([write], token) is { } unconfirmed)
        {
            return answer.Error is null ? unconfirmed : ApiErrors.EarlierWriteUndelivered;
        }

        return answer.Error is { } error ? ToApiError(error, answer) : (TAnswer)answer;
    }

    private async ValueTask<IGroupAnswer> SendAgainAsync(Route route, CancellationToken token)
    {
        // Retries stay on the caller's synchronization context. By default, Polly would continue elsewhere.
        Polly.ResilienceContext attempts =
            Polly.ResilienceContextPool.Shared.Get(continueOnCapturedContext: true, token);
        try
        {
            return await _retries.ExecuteAsync(
                static async (context, state) =>
                {
                    (PartitionClient client, Route route) = state;
                    client.TryRoute(route);
                    if (route.Hash is null && client.IsOutdated(route.Request))
                    {
                        return route.Request.Refused(new() { Fate = RequestFate.Refused, Type = StaleRangeType });
                    }

                    IGroupAnswer answer = await client._channel.SendAsync(route.Request, context.CancellationToken);
                    await client.RenewAsync(answer.Error, route.Request, context.CancellationToken);
                    return answer;
                },
                attempts,
                (this, route));
        }
        finally
        {
            Polly.ResilienceContextPool.Shared.Return(attempts);
        }
    }

    /// <summary>If the request's range or schema is stale, refreshes this node's copy of the catalog before the next
    /// attempt. If the refresh fails, that attempt reports the error.</summary>
    private async ValueTask RenewAsync(RequestError? error, IGroupRequest request, CancellationToken token)
    {
        if (error?.Type == StaleRangeType && !IsOutdated(request) && !(error.Range?.Epoch < request.RangeEpoch))
        {
            await RefreshCatalogAsync(token);
        }

        if (error?.Type != StaleSchemaType || request.Target is not { } first)
        {
            return;
        }

        await RefreshCatalogAsync(token);
        foreach (Target target in request.OtherTargets.Prepend(first))
        {
            uint version = Cluster.SchemaVersionOf(target.Table);
            if (version > target.SchemaVersion)
            {
                target.SchemaVersion = version;
                target.SchemaRenewed = true;
            }
        }
    }

    private bool IsOutdated(IGroupRequest request)
        => request.RangeEpoch != 0 && Map?.EpochOf(request.Group) > request.RangeEpoch;

    private bool TryRoute(Route route)
    {
        if (route.Request.Target is not { } target)
        {
            return true;
        }

        PartitionMap? map = Map;
        if (route.Hash is not { } hash)
        {
            if (target.RangeEpoch == 0)
            {
                // Set only once: the read was divided by the current map, and a later map may divide it differently.
                target.RangeEpoch = map?.EpochOf(target.Group) ?? 0;
            }

            return true;
        }

        if (map is null)
        {
            return false;
        }

        (target.Group, target.RangeEpoch) = map.OwnerOf(hash);
        return true;
    }

    /// <param name="Hash">Null if the request specifies its group.</param>
    private readonly record struct Route(IGroupRequest Request, ulong? Hash);
}
