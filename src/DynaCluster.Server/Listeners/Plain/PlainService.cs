using System.Diagnostics.Metrics;
using System.Net;
using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Router.Http;
using DynaCluster.Server.Listeners.Loops;
using DynaCluster.Telemetry.Metrics;
using DynaCluster.Telemetry.Traces;
using Microsoft.AspNetCore.Connections;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Server.Listeners.Plain;

/// <summary>Serves the plain requests of one listener, with the rules of that listener's middleware.</summary>
/// <param name="requiresTls">Whether Kestrel must get the plaintext requests of others than proxies, to reject them.
/// </param>
/// <param name="isClosing">Whether a response must close its connection.</param>
public sealed class PlainService(
    DynamoEndpoint endpoint, IReadOnlyList<IPNetwork> proxies, bool requiresTls, Func<bool> isClosing)
{
    /// <summary>The clock of the timeouts and of the Date header.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>For how long a connection stays open without a request, also after Kestrel has taken it over.</summary>
    public TimeSpan IdleTimeout { get; init; } = Limits.HttpIdleDuration;

    internal IReadOnlyList<IPNetwork> Proxies => proxies;

    internal MemoryBudget Memory => endpoint.Memory;

    internal bool IsClosing => isClosing();

    /// <summary>The last step of the connection pipeline before Kestrel's HTTP/1.1.</summary>
    internal ConnectionDelegate Precede(ConnectionDelegate kestrel, Meter meter)
    {
        Counter<long> handovers = meter.Counter<long>(OperationMetricList.HttpHandovers);
        handovers.Add(0);
        ConnectionTurnover handedOver = ConnectionTurnover.Of(ConnectionTurnover.KestrelConnectionBytes);
        return async connection =>
        {
            if (await ServePlainAsync((LoopConnection)connection))
            {
                handovers.Add(1);
                await handedOver.ServeAsync(connection, kestrel);
            }
        };
    }

    internal bool Takes(PlainConnection request)
        => (request.IsSecure || !(requiresTls || request.IsRelayed)) && endpoint.Takes(request);

    internal ValueTask HandleAsync(PlainConnection request)
        => Spans.IsOn ? FollowTraceAsync(request) : endpoint.HandleAsync(request);

    private async Task<bool> ServePlainAsync(LoopConnection connection)
    {
        using PlainConnection plain = new(connection, this);
        return await plain.RunAsync();
    }

    /// <summary>It is async, so that the next request of the connection does not inherit the caller.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FollowTraceAsync(PlainRequest request)
    {
        Spans.Follow(TraceHeaders.Parse(
            request.FindText(HeaderNames.TraceParent), request.FindText(HeaderNames.TraceState),
            request.FindText("X-Amzn-Trace-Id")));
        await endpoint.HandleAsync(request);
    }
}
