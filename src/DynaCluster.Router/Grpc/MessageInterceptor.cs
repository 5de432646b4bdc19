using DynaCluster.Router.Requests;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace DynaCluster.Router.Grpc;

/// <summary>
/// Serves every registered <see cref="MessageOperation{TRequest, TAnswer}"/> over gRPC; all other calls pass through to
/// the service.
/// </summary>
public sealed class MessageInterceptor(ItemsService items) : Interceptor
{
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
        => items.Find(typeof(TResponse)) is { } operation
            ? AnswerAsync<TResponse>(operation, (IMessage)request, context)
            : continuation(request, context);

    private async Task<TResponse> AnswerAsync<TResponse>(
        DynamoOperation operation, IMessage request, ServerCallContext context)
        where TResponse : class
        => (TResponse)await items.AnswerAsync(operation, request, context);
}
