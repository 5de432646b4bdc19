using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using DynaCluster.Cli.Copying;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DynaCluster.Cli.Shadow;

/// <summary>Checks an application's request, sends it to the primary once, and returns that response. Only then is a
/// read offered for comparison.</summary>
/// <param name="tables">By each name that means them at the primary.</param>
internal sealed class ShadowProxy(
    SourceEndpoint primary, IReadOnlyDictionary<string, SourceTable> tables, bool forwardsWrites,
    ShadowComparer comparer, ShadowReport report)
    : IHttpApplication<HttpContext>
{
    private const string ContentType = "application/x-amz-json-1.0";

    private static readonly string[] s_returnedHeaders = ["x-amzn-RequestId", "x-amz-crc32", "x-amzn-ErrorType"];

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
        // A context holds nothing.
    }

    public async Task ProcessRequestAsync(HttpContext context)
    {
        using MemoryStream received = new();
        await context.Request.Body.CopyToAsync(received, context.RequestAborted);
        byte[] body = received.ToArray();
        try
        {
            await ForwardAsync(await AdmitAsync(context.Request, body, context.RequestAborted), body, context);
        }
        catch (ShadowRejection rejection)
        {
            report.AddRejection(rejection.Message);
            await FailAsync(context, StatusCodes.Status400BadRequest, rejection.Type, rejection.Message);
        }
        catch (Exception e) when (e is SourceException or CliException)
        {
            await FailAsync(
                context, StatusCodes.Status500InternalServerError, "InternalServerError",
                $"dyna shadow has no response from the primary, so the outcome is unknown. {e.Message}");
        }
    }

    private static Task FailAsync(HttpContext context, int status, string type, string message)
    {
        JsonObject error = new() { ["__type"] = $"com.amazonaws.dynamodb.v20120810#{type}", ["message"] = message };
        return RespondAsync(context, status, Encoding.UTF8.GetBytes(error.ToJsonString()));
    }

    private static async Task RespondAsync(HttpContext context, int status, byte[] body)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, ContentType);
        context.Response.ContentLength = body.Length;
        await context.Response.Body.WriteAsync(body, context.RequestAborted);
    }

    private async Task<ShadowRequest> AdmitAsync(HttpRequest http, byte[] body, CancellationToken token)
    {
        ImmutableCredentials key = await primary.GetCredentialsAsync(token);
        if (http is not { Method: "POST", Path.Value: "/", QueryString.HasValue: false }
            || !RequestSignature.IsValid(
                http.Headers, body, new(key.AccessKey, key.SecretKey), primary.Time.GetUtcNow()))
        {
            throw new ShadowRejection(
                "dyna shadow accepts only requests that are signed with its own access key. Give the application and "
                + "the shadow the same credentials.",
                "InvalidSignatureException");
        }

        // The host is signed, so this rejects a request that was meant for another endpoint with the same key.
        HostString host = new(http.Headers.Host);
        if (host.Host is not ("127.0.0.1" or "localhost") || host.Port != http.HttpContext.Connection.LocalPort)
        {
            throw new ShadowRejection(
                $"dyna shadow rejects requests that are signed for {host}. Use its own URL as the endpoint.",
                "InvalidSignatureException");
        }

        ShadowRequest request = ShadowRequest.Parse(http.Headers["x-amz-target"].ToString(), body, tables);
        return request.Kind != RequestKind.Write || forwardsWrites
            ? request
            : throw new ShadowRejection("dyna shadow forwards writes only with --forward-writes.");
    }

    private async Task ForwardAsync(ShadowRequest request, byte[] body, HttpContext context)
    {
        if (request.Kind == RequestKind.Write)
        {
            report.AddWrite();
        }

        long begun = primary.Time.GetTimestamp();
        EndpointReply reply = await primary.SendOnceAsync(request.Operation, body, context.RequestAborted);
        TimeSpan taken = primary.Time.GetElapsedTime(begun);
        foreach (string name in s_returnedHeaders)
        {
            if (reply.Headers.NonValidated.TryGetValues(name, out HeaderStringValues values))
            {
                context.Response.Headers[name] = values.ToString();
            }
        }

        await RespondAsync(context, reply.Status, reply.Body);
        await context.Response.CompleteAsync();
        if (request.Kind == RequestKind.Read)
        {
            comparer.Offer(
                new RepeatedRead(request, body, reply, primary.Time.GetUtcNow()),
                report.AddRead(request.Pattern, taken.TotalSeconds));
        }
    }
}
