using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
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

        // STS and IAM have no target, and STS stores nothing.
        HttpContextView view = new(context);
        string target = TargetOf(view).ToString();
        QueryProtocol? protocol = target.Length > 0 ? null
            : SignatureFields.Of(view).Scope.Contains("/iam/", StringComparison.Ordinal) ? QueryProtocol.Iam
            : QueryProtocol.Sts;
        bool isRead = protocol == QueryProtocol.Sts || PermitOf(_operations.Find(target)).IsReadOnly;
        ApiError? error = await forwarder.ForwardAsync(context, region, isRead, isSmall);
        if (error is not null && protocol is not null)
        {
            await RespondAsync(context, protocol, "", error);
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
