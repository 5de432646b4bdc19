using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Identity;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Http;

/// <summary>Requests that are signed for another region.</summary>
public sealed partial class DynamoEndpoint
{
    /// <summary>Null without --route-by-region.</summary>
    public RegionForwarder? Forwarder { get; init; }

    private async ValueTask ForwardAsync(
        HttpContext context, Exchange exchange, RegionForwarder forwarder, RegionDefinition region)
    {
        (HttpRequest request, HttpResponse response) = (context.Request, context.Response);
        bool isSmall = BodyReader.IsSmall(request);
        if (!isSmall)
        {
            response.OnStarting(() =>
            {
                // After an error, the caller may never send the rest of its body.
                response.Headers.Connection = response.StatusCode == StatusCodes.Status200OK ? null : "close";
                return Task.CompletedTask;
            });
        }

        // The Security Token Service has no target, and stores nothing.
        string target = TargetOf(request);
        bool isSts = target.Length == 0;
        ApiError? error = await forwarder.ForwardAsync(
            context, region, isRead: isSts || PermitOf(_operations.Find(target)).IsReadOnly, isSmall);
        if (error is not null && isSts)
        {
            (int status, string xml) = StsAnswer.Of(error, response.Headers["x-amzn-RequestId"].ToString());
            response.ContentType = "text/xml";
            await SendTextAsync(context, status, xml);
        }
        else if (error is not null)
        {
            response.ContentType = MediaType(request.ContentType) ?? OtherServicesType;
            await RespondAsync(context, exchange, error);
        }

        if (!isSmall && response.StatusCode != StatusCodes.Status200OK)
        {
            await response.BodyWriter.FlushAsync();
            await BodyReader.SkipAsync(request, exchange.Begin(Limits.HttpBodyDuration));
        }
    }
}
