using DynaCluster.Client.Errors;
using DynaCluster.Client.Routing;
using DynaCluster.Client.Telemetry;
using DynaCluster.Protocol.Api;
using Grpc.Core;
using Polly;

namespace DynaCluster.Client;

/// <summary>
/// A gRPC client for DynamoDB operations on a DynaCluster. Single-item requests go directly to the leader for the
/// item's key; other requests go to any node. Requests that were not applied are retried until the deadline, as are
/// reads that got no response. A write that got no response throws <see cref="OutcomeUnknownException"/>. Thread-safe:
/// share one client across the application.
/// </summary>
public sealed partial class DynaClient : IAsyncDisposable
{
    /// <summary>What the name of an operation's message has behind it.</summary>
    private const string RequestSuffix = "Request";

    private readonly DynaClientOptions _options;
    private readonly ClusterView _cluster;
    private readonly ResiliencePipeline _reads;
    private readonly ResiliencePipeline _writes;

    /// <summary>Creates a client with the given options. It connects on the first request.</summary>
    public DynaClient(DynaClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfZero(options.Endpoints.Count, nameof(options));
        options.Security.Check();
        _options = options;
        _cluster = new ClusterView(options);
        _reads = CallRetries.Create(options, CallKind.Read);
        _writes = CallRetries.Create(options, CallKind.Write);
    }

    /// <summary>Creates a client with the default options.</summary>
    /// <param name="endpoints">The gRPC endpoints of one or more nodes, as host:port.</param>
    public DynaClient(params string[] endpoints)
        : this(new DynaClientOptions { Endpoints = endpoints })
    {
    }

    /// <summary>Closes the connections to all nodes.</summary>
    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    /// <param name="Kind">Determines whether the request may be retried.</param>
    /// <param name="Table">Selects the preferred node, together with <paramref name="Item"/>.</param>
    /// <param name="Item">An item or key, or null to use any node.</param>
    private readonly record struct Aim(CallKind Kind, string Table, AttributeMap? Item);

    private Task<TResponse> CallAsync<TRequest, TResponse>(
        Func<Items.ItemsClient, TRequest, CallOptions, AsyncUnaryCall<TResponse>> method,
        TRequest request,
        Aim aim,
        CancellationToken token)
        => CallMeter.IsOn
            ? CallMeter.MeasureAsync(
                () => RepeatAsync(method, request, aim, token),
                typeof(TRequest).Name[..^RequestSuffix.Length], aim.Table, _options.Time)
            : RepeatAsync(method, request, aim, token);

    private async Task<TResponse> RepeatAsync<TRequest, TResponse>(
        Func<Items.ItemsClient, TRequest, CallOptions, AsyncUnaryCall<TResponse>> method,
        TRequest request,
        Aim aim,
        CancellationToken token)
    {
        DateTime end = (_options.Time.GetUtcNow() + _options.Deadline).UtcDateTime;
        try
        {
            return await TryAsync(method, request, aim, end, token);
        }
        catch (DynaException failure) when (CallRetries.IsRetryable(failure, aim.Kind, _options))
        {
            ResiliencePipeline retries = aim.Kind == CallKind.Read ? _reads : _writes;
            return await retries.ExecuteAsync(
                async attempt => await TryAsync(method, request, aim, end, attempt), token);
        }
    }

    private async Task<TResponse> TryAsync<TRequest, TResponse>(
        Func<Items.ItemsClient, TRequest, CallOptions, AsyncUnaryCall<TResponse>> method,
        TRequest request,
        Aim aim,
        DateTime end,
        CancellationToken token)
    {
        NodeConnection node = _cluster.NodeOf(aim.Table, aim.Item);
        DateTime now = _options.Time.GetUtcNow().UtcDateTime;
        if (now >= end)
        {
            throw new ServiceUnavailableException("The deadline has passed.") { Name = "ServiceUnavailable" };
        }

        DateTime deadline = now + _options.AttemptDeadline;
        try
        {
            TResponse response = await method(
                node.Client, request, new CallOptions(deadline: deadline < end ? deadline : end,
                    cancellationToken: token));
            node.UnreachableSince = long.MinValue;
            return response;
        }
        catch (RpcException) when (token.IsCancellationRequested)
        {
            throw new OperationCanceledException(token);
        }
        catch (RpcException failure)
        {
            if (CallFailures.IsNotSent(failure))
            {
                _cluster.LeaveAlone(node);
            }

            throw CallFailures.Of(failure);
        }
    }
}
