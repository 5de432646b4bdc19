using System.Globalization;
using DynaCluster.Node.Runs;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Node.Cluster;

/// <summary>Middleware in front of the node port's services. It rejects the calls of processes that this one has not
/// met, and almost all calls while the node is held.</summary>
internal sealed class RunGate(RunGuard guard)
{
    private static readonly string s_meet = $"/{Protocol.Cluster.Descriptor.FullName}/Meet";
    private static readonly string s_hello = $"/{Protocol.Cluster.Descriptor.FullName}/Hello";

    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        if (Accept(context.Request) is { } revoked)
        {
            await using CancellationTokenRegistration ending = revoked.Register(context.Abort);
            await next(context);
            return;
        }

        string reason = guard.Doubt?.Text
            ?? (guard.Exchange.IsAdmitted ? "the nodes have not compared their histories yet" : "the node is starting");
        context.Response.ContentType = "application/grpc";
        context.Response.Headers.GrpcStatus = ((int)StatusCode.Unavailable).ToString(CultureInfo.InvariantCulture);
        context.Response.Headers.GrpcMessage = Uri.EscapeDataString(reason);
    }

    /// <summary>Joining nodes and earlier versions name no run.</summary>
    private CancellationToken? Accept(HttpRequest request)
    {
        if (request.Path.Value == s_meet)
        {
            return CancellationToken.None;
        }

        return ulong.TryParse(request.Headers[RunHeader.Name], CultureInfo.InvariantCulture, out ulong run) && run != 0
            ? guard.Exchange.Accept(run)
            : guard.Exchange.IsAdmitted || request.Path.Value == s_hello ? CancellationToken.None : null;
    }
}
