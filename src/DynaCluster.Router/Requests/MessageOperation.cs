using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>
/// An operation whose request and response are protobuf messages in DynamoDB's shapes. JSON is mapped onto them, so
/// registering the operation adds it to the HTTP API, and to the gRPC method that returns the same response type. Only
/// the types of the request's members are checked before it runs. Item operations have custom parsers for speed.
/// </summary>
public abstract class MessageOperation<TRequest, TAnswer>(string name) : ControlOperation<TRequest, TAnswer>(name)
    where TRequest : class, IMessage, new()
    where TAnswer : class, IMessage
{
    internal sealed override Type ResponseType => typeof(TAnswer);

    /// <summary>Whether a response without members has no body, as in DynamoDB's API, instead of {}.</summary>
    private protected virtual bool HasEmptyBody => true;

    internal sealed override async ValueTask<Outcome<IMessage>> AnswerAsync(
        IMessage request, RequestAccess access, CancellationToken token)
    {
        Outcome<TAnswer> done = await RunAsync((TRequest)request, access, token);
        if (done.Error is not null)
        {
            return done.Error;
        }

        return done.Value;
    }

    protected sealed override Outcome<TRequest> Read(RequestBody body)
    {
        TRequest request = new();
        return MessageJson.Read(body, request) is { } unsupported
            ? CheckMembers(request) ?? ApiErrors.MemberNotSupported(unsupported)
            : request;
    }

    protected sealed override void Write(TAnswer result, ResponseWriter response)
    {
        response.HasNoBody = HasEmptyBody && result.Descriptor.Fields.InDeclarationOrder().Count == 0;
        if (!response.HasNoBody)
        {
            PrepareForHttp(result);
            MessageJson.Write(result, response.Json);
        }
    }

    /// <summary>Finds the errors that are reported in preference to an unsupported member.</summary>
    protected virtual ApiError? CheckMembers(TRequest request) => null;

    /// <summary>Removes the members of a response that only the gRPC API returns.</summary>
    protected virtual void PrepareForHttp(TAnswer response)
    {
    }
}
