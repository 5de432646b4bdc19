using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace DynaCluster.Router.Grpc;

/// <summary>
/// The rest of the pipeline for the operator services of the gRPC API, which other roles implement: it authorizes the
/// methods that name a table, tells the service who called, and writes the audit line.
/// </summary>
public sealed class OperatorInterceptor(RouterContext router) : Interceptor
{
    private static readonly string s_itemsPath = $"/{Protocol.Api.Items.Descriptor.FullName}/";

    private readonly OperatorAuthorizer _authorizer = new(router);

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
        => AccessOf(context) is { } access
            ? RunAsync((IMessage)request, context, access, () => continuation(request, context))
            : continuation(request, context);

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
        => AccessOf(context) is { } access
            ? RunAsync((IMessage)request, context, access, async () =>
            {
                await continuation(request, responseStream, context);
                return true;
            })
            : continuation(request, responseStream, context);

    /// <returns>Null for the calls of applications, which the pipeline runs, and for those of other regions.</returns>
    private static RequestAccess? AccessOf(ServerCallContext context)
        => context.Method.StartsWith(s_itemsPath, StringComparison.Ordinal)
            ? null
            : context.GetHttpContext().Features.Get<RequestAccess>();

    private async Task<T> RunAsync<T>(
        IMessage request, ServerCallContext context, RequestAccess access, Func<Task<T>> serve)
    {
        ApiError? error = ApiErrors.InternalFailure; // unless the call completes, its outcome is unknown
        try
        {
            if (await _authorizer.AuthorizeAsync(request, access, context.CancellationToken) is { } denial)
            {
                throw ErrorStatus.Of(error = denial);
            }

            context.SetOrigin(access.Origin);
            context.SetJobCaller(access.DescribeForJob);
            context.SetTableFilter(access.MaySee);
            context.SetSourceCheck((source, archived, isKept) =>
            {
                if (OperatorAuthorizer.AuthorizeSource(source, archived, isKept, access) is { } denied)
                {
                    throw ErrorStatus.Of(error = denied);
                }
            });
            T response = await serve();
            error = response is IMessage message ? OperatorAuthorizer.RefusalOf(message) : null;
            return response;
        }
        finally
        {
            access.Report(error);
        }
    }
}
