using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication;
using DynaCluster.Replication.Services;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Simulation.Regions;

/// <summary>The way from a replicator of one region to any of another one's. A message that is lost is noticed by the
/// silence that follows.</summary>
/// <param name="from">The number of the region in which the caller runs.</param>
/// <param name="time">The caller's.</param>
internal sealed class RoadChannel(SimulatedRegions regions, int from, RegionDefinition target, TimeProvider time)
    : IRegionChannel
{
    /// <summary>How long an answer is waited for.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    private readonly RegionRoads _roads = regions.Roads;
    private readonly int _to = regions.NumberOf(target.Name);

    public ValueTask<DeliveryResponse> DeliverAsync(DeliveryRequest request, CancellationToken token)
        => AskAsync(service => service.DeliverAsync(request, CancellationToken.None), token);

    public ValueTask<SyncResponse> SyncAsync(SyncRequest request, CancellationToken token)
        => AskAsync(service => service.SyncAsync(request, CancellationToken.None), token);

    public ValueTask<ClaimsResponse> AskClaimsAsync(ClaimsRequest request, CancellationToken token)
        => AskAsync(service => service.ClaimsAsync(request, CancellationToken.None), token);

    public ValueTask<RegionDigestResponse> DigestAsync(RegionDigestRequest request, CancellationToken token)
        => AskAsync(service => service.DigestAsync(request, CancellationToken.None), token);

    public ValueTask<RegionVersionsResponse> ListVersionsAsync(RegionVersionsRequest request, CancellationToken token)
        => AskAsync(service => service.ListAsync(request, CancellationToken.None), token);

    /// <summary>The messages are copied, because a gateway changes them. A call is never doubled, as on a stream of
    /// HTTP/2.</summary>
    public async ValueTask<GatewayResponse> CallGatewayAsync(
        GatewayRequest request, TimeSpan timeout, CancellationToken token)
    {
        GatewayRequest sent = GatewayRequest.Parser.ParseFrom(request.ToByteArray());
        int? node = target.IsStretch() ? SimulatedRegions.NodeAt(target.Endpoints[0]) : null;
        try
        {
            return await AnswerAsync(
                async service => GatewayResponse.Parser.ParseFrom(
                    (await service.CallGatewayAsync(sent, CancellationToken.None)).ToByteArray()),
                node).WaitAsync(timeout, time, token);
        }
        catch (Exception lost) when (lost is TimeoutException or ProcessLostException or RpcException)
        {
            RequestFate outcome = lost is RpcException ? RequestFate.NotApplied : RequestFate.Unknown;
            return new() { Error = new() { Fate = outcome } };
        }
    }

    private async ValueTask<T> AskAsync<T>(Func<RegionsService, Task<T>> ask, CancellationToken token)
    {
        Task<T> answering = AnswerAsync(ask);
        if (_roads.Doubles())
        {
            Forget(AnswerAsync(ask));
        }

        try
        {
            return await answering.WaitAsync(s_patience, time, token);
        }
        catch (Exception lost) when (lost is TimeoutException or ProcessLostException or RpcException)
        {
            throw new RegionUnreachableException($"region {_to} did not answer: {lost.Message}", lost);
        }
    }

    private async Task<T> AnswerAsync<T>(Func<RegionsService, Task<T>> ask, int? node = null)
    {
        // A client keeps using a node of the stretch cluster that responds.
        int to = !target.IsStretch() ? _to : node ??= regions.Stretch!.Serving.Select(static life => life.Node)
            .OrderBy(one => one != from).FirstOrDefault(one => _roads.IsOpen(from, one) && _roads.IsOpen(one, from));
        await TravelAsync(from, to);
        NodeLife[] lives =
            [.. regions.All[_to].Serving.Where(
                life => life.Replicator is not null && (node ?? life.Node) == life.Node)];
        if (lives.Length == 0)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"no replicator of region {_to} listens"));
        }

        NodeLife life = lives[regions.World.Random.Next(lives.Length)];
        T answer = await life.Process.CallAsync(
            () => new ValueTask<T>(ask(life.Replicator!.Answers))); // those without one were left out
        await TravelAsync(to, from);
        return answer;
    }

    /// <summary>Never ends for what is lost.</summary>
    private async Task TravelAsync(int one, int other)
    {
        TimeSpan delay = one == other ? TimeSpan.FromMilliseconds(1)
            : _roads.Passes(one, other) ? _roads.Delay()
            : Timeout.InfiniteTimeSpan;
        await Task.Delay(delay, regions.World.Time);
    }

    private static async void Forget<T>(Task<T> answer)
    {
        try
        {
            await answer;
        }
        catch (Exception lost) when (lost is ProcessLostException or RpcException)
        {
            // Nobody waits for it.
        }
    }
}
