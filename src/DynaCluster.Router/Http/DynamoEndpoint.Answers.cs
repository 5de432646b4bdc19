using System.Globalization;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Router.Http;

/// <summary>Sends responses with their checksum, including the few that do not come from an operation.</summary>
public sealed partial class DynamoEndpoint
{
    private const string PreflightMaxAgeSeconds = "172800";

    private const string ExposedHeaders =
        "x-amzn-RequestId,x-amzn-ErrorType,x-amz-request-id,x-amz-id-2,x-amzn-ErrorMessage,Date";

    /// <summary>Completes the exchange's response, and releases the request's body.</summary>
    /// <param name="error">Null if the operation has written its result.</param>
    private static PlainResponse Finish(RequestView request, Exchange exchange, ApiError? error, string? contentType)
    {
        ResponseWriter writer = exchange.Response;
        if (error is not null)
        {
            // Errors bypass the memory limit. They are short, unless they include the item that failed a condition.
            writer.MustAnswer = true;
            ErrorBody.Write(error, writer);
        }

        if (writer.Written.IsEmpty && !writer.HasNoBody)
        {
            writer.Json.WriteStartObject();
            writer.Json.WriteEndObject();
        }

        byte[]? compressed = ContentCoding.Encode(request[HeaderNames.AcceptEncoding], writer.Written.Span);
        exchange.EndWork();
        ReadOnlyMemory<byte> body = compressed is null ? writer.Written : compressed;
        return new(error?.Status ?? StatusCodes.Status200OK, contentType, body)
        {
            IsCompressed = compressed is not null,
        };
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private static async ValueTask RespondAsync(HttpContext context, Exchange exchange, ApiError? error)
    {
        HttpResponse response = context.Response;
        PlainResponse finished = Finish(new HttpContextView(context), exchange, error, response.ContentType);
        ReadOnlyMemory<byte> body = finished.Body;
        response.StatusCode = finished.Status;
        response.ContentLength = body.Length;
        response.Headers.ContentEncoding = finished.IsCompressed ? ContentCoding.GZip : null;
        response.Headers["x-amz-crc32"] = Crc32.HashToUInt32(body.Span).ToString(CultureInfo.InvariantCulture);
        if (exchange.Response.Capacity <= Limits.KeptBufferBytesMax)
        {
            await exchange.AwaitClientAsync(response.BodyWriter.WriteAsync(body));
            return;
        }

        // Kestrel copies what is written, so send a large response in chunks, each after the previous one is flushed.
        CancellationToken token = exchange.Begin(Limits.HttpBodyDuration);
        for (int sent = 0; sent < body.Length; sent += Limits.KeptBufferBytesMax)
        {
            int length = Math.Min(Limits.KeptBufferBytesMax, body.Length - sent);
            await exchange.AwaitClientAsync(response.BodyWriter.WriteAsync(body.Slice(sent, length), token));
        }
    }

    private static async Task SendTextAsync(HttpContext context, int status, string text)
    {
        if (context.Response.HasStarted)
        {
            context.Abort();
            return;
        }

        byte[] body = Encoding.UTF8.GetBytes(text);
        context.Response.StatusCode = status;
        context.Response.ContentLength = body.Length;
        context.Response.Headers["x-amz-crc32"] = Crc32.HashToUInt32(body).ToString(CultureInfo.InvariantCulture);
        if (body.Length > 0)
        {
            await context.Response.BodyWriter.WriteAsync(body);
        }
    }

    /// <summary>DynamoDB's own health paths, and the usual paths of liveness probes.</summary>
    private static bool IsHealthPath(string? path)
        => path.AsSpan().TrimEnd('/') is "" or "/ping" or "/healthz" or "/health" or "/healthcheck" or "/livez";

    private Task HandleOtherMethodAsync(HttpContext context)
        => (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method))
            && IsHealthPath(context.Request.Path.Value)
            ? SendTextAsync(context, StatusCodes.Status200OK, $"healthy: dynamodb.{_options.Region}.amazonaws.com ")
            : SendTextAsync(context, StatusCodes.Status404NotFound, "<UnknownOperationException/>\n");

    /// <summary>
    /// Rejects a request from a web page whose origin is not allowed. The page learns nothing, because without CORS
    /// headers the browser hides even this response from it.
    /// </summary>
    private Task RejectOriginAsync(HttpContext context, StringValues origin)
    {
        _failures.AddPage(PageOrigins.Normalize(origin[0]));
        return RejectAsync(context, ApiErrors.PageRefused);
    }

    /// <summary>Rejects a request without inspecting it.</summary>
    public async Task RejectAsync(HttpContext context, ApiError error)
    {
        context.Response.Headers.Connection = "close"; // the request's body is not read
        context.Response.ContentType = AmzJsonType;
        using Exchange exchange = _exchanges.Get();
        await RespondAsync(context, exchange, error);
    }

    // Adds the CORS headers for an allowed origin, as DynamoDB does. Returns true if the request is a preflight
    // request, which needs no further handling.
    private static bool HandleCors(HttpContext context)
    {
        IHeaderDictionary requestHeaders = context.Request.Headers;
        IHeaderDictionary responseHeaders = context.Response.Headers;
        responseHeaders.AccessControlAllowOrigin = "*";
        if (!HttpMethods.IsOptions(context.Request.Method))
        {
            responseHeaders.AccessControlExposeHeaders = ExposedHeaders;
            return false;
        }

        Echo(requestHeaders.AccessControlRequestHeaders, value => responseHeaders.AccessControlAllowHeaders = value);
        Echo(requestHeaders.AccessControlRequestMethod, value => responseHeaders.AccessControlAllowMethods = value);
        responseHeaders.AccessControlMaxAge = PreflightMaxAgeSeconds;
        context.Response.ContentLength = 0;
        return true;
    }

    private static void Echo(StringValues value, Action<StringValues> set)
    {
        if (value.Count > 0)
        {
            set(value);
        }
    }
}
