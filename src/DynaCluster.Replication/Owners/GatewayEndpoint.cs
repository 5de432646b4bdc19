using DynaCluster.Protocol;

namespace DynaCluster.Replication.Owners;

/// <summary>
/// One node of another cluster. It gets calls only while it is known to reach its leaders, so that few writes end with
/// an unknown outcome. After a failure, a probe must succeed first. Thread-safe.
/// </summary>
internal sealed class GatewayEndpoint(IRegionChannel channel, TimeProvider time)
{
    /// <summary>How long a caller waits for a gateway. This outlasts the gateway's work on the call.</summary>
    private static readonly TimeSpan s_gatewayAnswerDuration = TimeSpan.FromSeconds(12);

    /// <summary>Allows for the handshakes of a new connection, and for the gateway's own retries.</summary>
    private static readonly TimeSpan s_probeDuration = TimeSpan.FromSeconds(4);

    private readonly Lock _gate = new();
    private Task _probe = Task.CompletedTask;
    private long? _probedAt;

    public IRegionChannel Channel => channel;

    /// <summary>Null while the node is not usable.</summary>
    public GatewaySight? Sight { get; private set; }

    public async ValueTask<GatewayResponse> CallAsync(GatewayRequest request, CancellationToken token)
    {
        TimeSpan timeout = request.CallCase switch
        {
            GatewayRequest.CallOneofCase.Ping or GatewayRequest.CallOneofCase.Get => s_probeDuration,
            _ => s_gatewayAnswerDuration,
        };
        GatewayResponse response = await channel.CallGatewayAsync(request, timeout, token);
        Sight = response.Error is { Fate: not RequestFate.Refused }
            ? null
            : new GatewaySight(response.Zone, response.LeaderZone, time.GetTimestamp());
        return response;
    }

    /// <summary>Starts a probe, unless the node is usable or was probed within the pause.</summary>
    /// <returns>The probe in progress, which never fails; null if there is none.</returns>
    public Task? Probe(GatewayRequest caller, TimeSpan pause)
    {
        lock (_gate)
        {
            if (Sight is null && _probe.IsCompleted && !(_probedAt is { } at && time.GetElapsedTime(at) < pause))
            {
                _probedAt = time.GetTimestamp();
                GatewayRequest ping = new() { Region = caller.Region, ClusterId = caller.ClusterId, Ping = new() };
                ping.Witnessed = caller.Witnessed;
                _probe = CallAsync(ping, CancellationToken.None).AsTask(); // disposing of the channel ends it
            }

            return _probe.IsCompleted ? null : _probe;
        }
    }
}

/// <summary>Where a node and its leader were, by its response at a timestamp.</summary>
internal sealed record GatewaySight(string Zone, string LeaderZone, long At);
