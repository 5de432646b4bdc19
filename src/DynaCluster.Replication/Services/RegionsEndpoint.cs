using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using Google.Protobuf;
using Grpc.Core;

namespace DynaCluster.Replication.Services;

/// <summary>Exposes <see cref="RegionsService"/> over gRPC to callers that pass authentication.</summary>
internal sealed class RegionsEndpoint(RegionsServiceParts parts) : Regions.RegionsBase
{
    private readonly RegionsService _service = new(parts);
    private readonly RegionCallers _callers = new(parts.Role, parts.Role.Trust);

    public override Task<RegionHelloResponse> Hello(RegionHello request, ServerCallContext context)
        => _callers.Admit(context.GetHttpContext(), request) is { } rejection
            ? Task.FromResult(new RegionHelloResponse { Refusal = rejection })
            : RespondAsync(_service.HelloAsync(request, context.CancellationToken), context);

    public override Task<DeliveryResponse> Deliver(DeliveryRequest request, ServerCallContext context)
    {
        _callers.Admit(context.GetHttpContext(), request.Region);
        return RespondAsync(_service.DeliverAsync(request, context.CancellationToken), context);
    }

    public override Task<SyncResponse> Sync(SyncRequest request, ServerCallContext context)
    {
        request.Region ??= new RegionDefinition();
        if (!_callers.Admit(context.GetHttpContext(), request.Region.Id))
        {
            request.Region.Authorities.Clear();
        }

        return RespondAsync(_service.SyncAsync(request, context.CancellationToken), context);
    }

    public override Task<RegionDigestResponse> Digest(RegionDigestRequest request, ServerCallContext context)
    {
        _callers.Admit(context.GetHttpContext(), request.Region);
        return RespondAsync(_service.DigestAsync(request, context.CancellationToken), context);
    }

    public override Task<RegionVersionsResponse> Versions(RegionVersionsRequest request, ServerCallContext context)
    {
        _callers.Admit(context.GetHttpContext(), request.Region);
        return RespondAsync(_service.ListAsync(request, context.CancellationToken), context);
    }

    public override Task<ClaimsResponse> Claims(ClaimsRequest request, ServerCallContext context)
    {
        _callers.Admit(context.GetHttpContext(), request.Region);
        return RespondAsync(_service.ClaimsAsync(request, context.CancellationToken), context);
    }

    public override Task<ReplicaPolicyResponse> ReplicaPolicy(ReplicaPolicyRequest request, ServerCallContext context)
    {
        _callers.Admit(context.GetHttpContext(), request.Region);
        return RespondAsync(_service.PolicyAsync(request, context.CancellationToken), context);
    }

    public override Task<GatewayResponse> CallGateway(GatewayRequest request, ServerCallContext context)
    {
        _callers.Admit(context.GetHttpContext(), request.Region);
        return RespondAsync(_service.CallGatewayAsync(request, context.CancellationToken), context);
    }

    private static async Task<TResponse> RespondAsync<TResponse>(Task<TResponse> pending, ServerCallContext context)
        where TResponse : IMessage
    {
        TResponse response = await pending;
        context.WriteOptions = MessageCompression.Of(response);
        return response;
    }
}
