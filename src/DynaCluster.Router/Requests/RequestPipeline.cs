using System.Diagnostics;
using System.Runtime.CompilerServices;
using DynaCluster.Capacity.Patterns;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Metering;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Router.Requests;

/// <summary>One request for an operation, received over HTTP or gRPC.</summary>
internal interface IOperationCall
{
    /// <summary>DynamoDB's name of the operation.</summary>
    string Operation { get; }

    /// <summary>Parses and executes the request, and writes the response. Each call starts from scratch.</summary>
    ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token);

    /// <summary>The API's error for a request that cannot be parsed; null for any other failure.</summary>
    ApiError? RefusalOf(Exception failure) => (failure as ApiException)?.Error;
}

/// <summary>
/// Runs every authenticated request of the HTTP and gRPC APIs. The operation parses the request, and its base class
/// (<see cref="ItemOperation{TInput, TCall, TDone}"/> or <see cref="ControlOperation{TInput, TResult}"/>) authorizes,
/// admits, executes and charges it. The pipeline then confirms a denial against the newest catalog,
/// and writes the audit line, the metrics and the access patterns. It is the only place where errors are caught.
/// Thread-safe.
/// </summary>
internal sealed class RequestPipeline(RouterContext context)
{
    private readonly CatalogRefresh _refresh = new(context);
    private readonly FailureEvents _failures = new(context.Log, context.Time);
    private readonly SlowRequestLog _slow = new(context.Log, context.Time, context.Options.SlowRequestTime);
    private readonly RequestObserver _observer = new(context);

    /// <param name="token">Cancelled at the request's deadline.</param>
    /// <returns>Null if the response was written.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ApiError?> RunAsync<TCall>(TCall call, RequestAccess access, CancellationToken token)
        where TCall : IOperationCall
    {
        using Activity? span = Spans.StartRequest(call.Operation);
        long begun = context.Time.GetTimestamp();
        long revision = context.Catalog.Current.Revision;
        _observer.Begin(access);
        ApiError? error;
        try
        {
            error = access.Settle(await call.ExecuteAsync(access, token));
        }
        catch (Exception failure)
        {
            error = access.Settle(ErrorOf(call, access, failure));
        }

        if (CatalogRefresh.IsDenial(error))
        {
            error = await ConfirmAsync(call, access, error, revision, token);
        }

        // Only a read can lack memory after its admission. Throttling makes the SDKs slow down, which a 503 does not.
        if (ReferenceEquals(error, ApiErrors.LargeBodies))
        {
            _failures.AddLackOfMemory();
            error = access.FirstCharges?.Throttled(new Throttle(ThrottleCause.Overload), isWrite: false, key: default)
                ?? error;
        }

        access.Report(error);
        access.Request = null; // a pooled HTTP/2 stream keeps the access after its memory has been returned
        if (error is not null)
        {
            span?.NoteError(error.Type, isFailure: error.Status >= 500);
        }

        TimeSpan duration = context.Time.GetElapsedTime(begun);
        RequestMeter.Record(call.Operation, error, duration);
        _slow.Note(call.Operation, error, duration);
        error = InStyle(error);
        _observer.End(access, new RequestEnd(error, begun, duration.Ticks / TimeSpan.TicksPerMicrosecond));
        return error;
    }

    /// <summary>SDKs do not retry not-found and access-denied errors, so such an error is returned only if the latest
    /// catalog confirms it.</summary>
    /// <param name="revision">The catalog revision that the request was evaluated against.</param>
    private async ValueTask<ApiError?> ConfirmAsync<TCall>(
        TCall call, RequestAccess access, ApiError? denial, long revision, CancellationToken token)
        where TCall : IOperationCall
    {
        try
        {
            if (!await _refresh.RefreshAsync())
            {
                // Without stored policies, permissions change only with keys, whose changes reach all nodes first.
                return denial?.Type == ApiErrors.AccessDeniedType && !context.Catalog.Current.Identities.HasPolicies
                    ? denial
                    : ApiErrors.CatalogUnconfirmed;
            }

            for (long begun = context.Time.GetTimestamp(); ;)
            {
                Task replaced = context.Catalog.Replaced;
                if (context.Catalog.Current.Revision is var current && current != revision)
                {
                    revision = current;
                    access.Restart();
                    denial = access.Settle(await call.ExecuteAsync(access, token));
                }

                // The region that completes a replica reports it as ACTIVE one sync before this region learns of it.
                TimeSpan left = Limits.RegionSyncPause - context.Time.GetElapsedTime(begun);
                if (denial is not { IsOfNewReplica: true } || left <= TimeSpan.Zero)
                {
                    return denial;
                }

                await Task.WhenAny(replaced, Task.Delay(left, context.Time, token).OnContext());
                token.ThrowIfCancellationRequested();
            }
        }
        catch (Exception failure)
        {
            return access.Settle(ErrorOf(call, access, failure));
        }
    }

    private ApiError ErrorOf<TCall>(TCall call, RequestAccess access, Exception failure)
        where TCall : IOperationCall
    {
        if (failure is OperationCanceledException)
        {
            // After the deadline, the outcome is unknown.
            return access.HasClientLeft ? ApiErrors.ClientLeft : ApiErrors.InternalFailure;
        }

        if (call.RefusalOf(failure) is { } refusal)
        {
            return refusal;
        }

        // The budget does not cover the log and the caches, so a small heap can still run out of memory.
        if (failure is OutOfMemoryException && access.Permit.IsReadOnly)
        {
            return ApiErrors.LargeBodies;
        }

        _failures.Add(call.Operation, failure);
        return ApiErrors.InternalFailure;
    }

    private ApiError? InStyle(ApiError? error)
        => error is { Current: { } current } && context.Options.ErrorStyle == ErrorStyle.Current
            ? error with { Message = current }
            : error;
}
