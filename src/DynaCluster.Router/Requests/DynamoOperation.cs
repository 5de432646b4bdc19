using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>One API operation. A single instance serves all requests, so it holds no per-request state.</summary>
public abstract class DynamoOperation(string name)
{
    /// <summary>DynamoDB's name, e.g. PutItem.</summary>
    public string Name { get; } = name;

    /// <summary>Its target is DynamoDBStreams_20120810, not DynamoDB_20120810.</summary>
    public virtual bool IsOfStreams => false;

    /// <summary>It changes nothing and may answer with much: when there is no memory for that, it is
    /// refused.</summary>
    public virtual bool IsRead => false;

    /// <summary>The message that it returns, by which its gRPC method finds it; null if it has its own codecs.
    /// </summary>
    internal virtual Type? ResponseType => null;

    /// <summary>
    /// Reads the whole body, acts, and writes the answer. Returns null when the answer was written, else the error that
    /// the door writes in its place (what was written before is dropped).
    /// </summary>
    /// <param name="body">Valid until the returned task ends: what outlives it is copied.</param>
    /// <param name="response">The answer's JSON; empty means <c>{}</c>.</param>
    /// <param name="token">Ends at the request's deadline.</param>
    public abstract ValueTask<ApiError?> ExecuteAsync(
        RequestBody body, ResponseWriter response, RequestAccess access, CancellationToken token);

    /// <summary>Runs the operation for the gRPC method that has its <see cref="ResponseType"/>.</summary>
    internal virtual ValueTask<Outcome<IMessage>> AnswerAsync(
        IMessage request, RequestAccess access, CancellationToken token)
        => throw new NotSupportedException();
}
