using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>One API operation. A single instance serves all requests, so it holds no per-request state.</summary>
public abstract class DynamoOperation(string name)
{
    /// <summary>DynamoDB's name, e.g. PutItem.</summary>
    public string Name { get; } = name;

    /// <summary>Whether the X-Amz-Target prefix is DynamoDBStreams_20120810 instead of DynamoDB_20120810.</summary>
    public virtual bool IsOfStreams => false;

    /// <summary>Whether the operation is read-only and may return a large response. Such a request is rejected if there
    /// is no memory for the response.</summary>
    public virtual bool IsRead => false;

    /// <summary>The response message type, which maps a gRPC method to this operation; null if the operation has its
    /// own codecs.</summary>
    internal virtual Type? ResponseType => null;

    /// <summary>
    /// Reads the whole body, executes the request and writes the response. Returns null on success. Otherwise it
    /// returns the error, which the endpoint sends after discarding any partial response.
    /// </summary>
    /// <param name="body">Valid until the returned task completes. Data that is needed later must be copied.</param>
    /// <param name="response">Receives the response's JSON; empty means <c>{}</c>.</param>
    /// <param name="token">Cancelled at the request's deadline.</param>
    public abstract ValueTask<ApiError?> ExecuteAsync(
        RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token);

    /// <summary>Runs the operation for the gRPC method that has its <see cref="ResponseType"/>.</summary>
    internal virtual ValueTask<Outcome<IMessage>> AnswerAsync(
        IMessage request, RequestAccess access, CancellationToken token)
        => throw new NotSupportedException();
}
