using DynaCluster.Model.Errors;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Grpc;

/// <summary>One gRPC request.</summary>
internal sealed class ItemsCall<TAnswer>(
    string operation, Func<TAnswer, RequestAccess, CancellationToken, ValueTask<ApiError?>> execute) : IOperationCall
    where TAnswer : IMessage, new()
{
    public string Operation => operation;

    public TAnswer Answer { get; private set; } = default!; // each attempt makes its own

    public ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token)
        => execute(Answer = new(), access, token);
}

/// <summary>One gRPC request for an operation that works directly on protobuf messages.</summary>
internal sealed class MessageCall(DynamoOperation operation, IMessage request) : IOperationCall
{
    public string Operation => operation.Name;

    /// <summary>Null: not done.</summary>
    public IMessage? Answer { get; private set; }

    public async ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token)
    {
        Outcome<IMessage> done = await operation.AnswerAsync(request, access, token);
        Answer = done.Error is null ? done.Value : null;
        return done.Error;
    }
}
