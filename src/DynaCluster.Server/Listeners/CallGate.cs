using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol.Channels;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Grpc;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Grpc.Core;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Middleware in front of all services of the gRPC API. It admits or rejects a call before any message is read.
/// </summary>
public sealed class CallGate(Gatekeeper gate, bool takesClearText)
{
    private const string StatusPath = "/dynacluster.v1.Admin/ClusterStatus";
    private const string ConfirmPath = "/dynacluster.v1.Admin/ConfirmNode";

    /// <summary>Whether the node is suspected to be a clone or an older copy, or waits for the catalog's quorum. It
    /// then serves only ClusterStatus and ConfirmNode.</summary>
    public bool IsStarting { get; init; }

    /// <summary>Null while the node is starting.</summary>
    public OtherRegionGuard? Regions { get; init; }

    /// <summary>Null while the node is starting.</summary>
    public MemoryBudget? Memory { get; init; }

    public Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        if (FindRefusal(context) is not { } refusal)
        {
            return next(context);
        }

        context.Response.Headers[ServerRegion.Header] = gate.Region;
        ErrorStatus.Refuse(context.Response, refusal);
        return Task.CompletedTask;
    }

    /// <summary>Rejects even a proxy's plaintext on the HTTP port: a call's source is its peer address.</summary>
    private RpcException? FindRefusal(HttpContext context)
        => context.Features.Get<SharedPort>() is var shared
            && !TlsListener.IsEncrypted(context)
            && ((shared?.RequiresTls ?? !takesClearText) || context.Features.Get<RelayedCaller>() is not null)
            ? ErrorStatus.Of(ApiErrors.TlsRequired)
            : IsStarting && context.Request.Path.Value is not (StatusPath or ConfirmPath)
            ? new RpcException(new Status(
                StatusCode.Unavailable,
                "This node is held or waits for a quorum. Run `dyna status`, and start the nodes that are down."))
        : Rights.Find(context.Request.Path.Value ?? "") is not { } permit
                ? new RpcException(new Status(StatusCode.Unimplemented, "Method is unimplemented."))
            : shared is not null && permit.IsByCertificate
                ? new RpcException(new Status(
                    StatusCode.Unimplemented, "The HTTP port does not serve other regions. Use the node's gRPC port."))
            : gate.AdmitCall(context, permit, TlsListener.IsConfidential(context), shared is not null) is { } error
                ? ErrorStatus.Of(error)
            : !permit.IsByCertificate && Regions?.Check(context, permit) is { } misdirected
                ? ErrorStatus.Of(misdirected)
            : null;
}
