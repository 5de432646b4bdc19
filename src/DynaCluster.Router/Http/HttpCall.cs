using System.Text.Json;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Http;

/// <summary>One JSON request, whose response is written to the exchange.</summary>
internal readonly struct HttpCall(DynamoOperation operation, Exchange exchange) : IOperationCall
{
    public string Operation => operation.Name;

    public ValueTask<ApiError?> ExecuteAsync(RequestAccess access, CancellationToken token)
    {
        exchange.Response.Reset();
        return operation.ExecuteAsync(exchange.Body, exchange.Response, access, token);
    }

    public ApiError? RefusalOf(Exception failure) => failure switch
    {
        // The JSON after the point where parsing stopped may be malformed, and that error takes precedence.
        ApiException rejected => JsonText.IsWellFormed(exchange.Body.Span) ? rejected.Error : ApiErrors.MalformedJson,
        JsonException => ApiErrors.MalformedJson,
        InvalidOperationException { Source: "System.Text.Json.Rethrowable" } // half of a surrogate pair
            => ApiErrors.MalformedJson,
        _ => null,
    };
}
