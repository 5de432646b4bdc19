using System.Globalization;
using DynaCluster.Consensus.Links;
using DynaCluster.Node.Runs;
using DynaCluster.Protocol;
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
    private static readonly string[] s_dataServices = [Partitions.Descriptor.FullName, "dynacluster.v1.Peers"];

    public async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        if (Accept(context.Request) is { } revoked)
        {
            await using CancellationTokenRegistration ending = revoked.Register(context.Abort);
            await next(context);
            return;
        }

        string reason = guard.Doubt?.Text ?? (!guard.Exchange.IsAdmitted ? "the node is starting"
            : RunOf(context.Request) == 0 ? $"the caller {OlderPrograms.Rejection}"
            : "the nodes have not compared their histories yet");
        context.Response.ContentType = "application/grpc";
        context.Response.Headers.GrpcStatus = ((int)StatusCode.Unavailable).ToString(CultureInfo.InvariantCulture);
        context.Response.Headers.GrpcMessage = Uri.EscapeDataString(reason);
    }

    private static ulong RunOf(HttpRequest request)
        => ulong.TryParse(request.Headers[RunHeader.Name], CultureInfo.InvariantCulture, out ulong run) ? run : 0;

    /// <summary>Joining and the exchange of keyrings name no run. Only older programs omit it for data.</summary>
    private CancellationToken? Accept(HttpRequest request) => (RunOf(request), request.Path.Value ?? "") switch
    {
        (_, var path) when path == s_meet => CancellationToken.None,
        (not 0 and var run, _) => guard.Exchange.Accept(run),
        (_, var path) when path == s_hello => CancellationToken.None,
        (_, var path) when guard.Exchange.IsAdmitted && !path.Split('/').Any(s_dataServices.Contains)
            => CancellationToken.None,
        _ => null,
    };
}
