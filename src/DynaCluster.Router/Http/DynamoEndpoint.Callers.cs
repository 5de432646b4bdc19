using System.Net;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Iam;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;
using DynaCluster.Telemetry.Audit;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace DynaCluster.Router.Http;

/// <summary>Authentication, and the requests for STS and IAM, which SDKs send to the same endpoint.</summary>
public sealed partial class DynamoEndpoint
{
    private const string FormType = "application/x-www-form-urlencoded";

    private static Permit PermitOf(DynamoOperation? operation)
        => Rights.Find(operation?.Name ?? "") ?? Permit.Unlisted(operation?.Name ?? "Unknown");

    private Outcome<RequestAccess> Admit(RequestView request, Permit permit, in SignatureClaim? claim, RequestBody body)
        => Gate?.Admit(request, permit, claim, body) ?? new RequestAccess(permit, request);

    /// <summary>
    /// Whether this is a presigned STS request. Unless authentication is on, the host must be localhost or an IP
    /// address: after DNS rebinding, a web page's GET has no Origin header, but has the page's name as its host.
    /// </summary>
    private bool IsStsQuery(HttpRequest request)
        => HttpMethods.IsGet(request.Method) && request.Query["Version"] == QueryProtocol.Sts.Version
            && new HostString(request.Headers.Host).Host is var host
            && (Gate?.Mode == AuthMode.On || host == "localhost" || IPAddress.TryParse(host, out _));

    private static bool IsForm(HttpRequest request)
        => request.ContentType?.StartsWith(FormType, StringComparison.OrdinalIgnoreCase) == true;

    /// <returns>The request's service and parameters; null if it is for neither STS nor IAM.</returns>
    private static (QueryProtocol, IQueryCollection)? FindQuery(HttpRequest request, RequestBody body)
    {
        bool isPost = HttpMethods.IsPost(request.Method);
        IQueryCollection fields = isPost && body.Length is > 0 and <= Limits.KeptBufferBytesMax && IsForm(request)
            ? new QueryCollection(QueryHelpers.ParseQuery(Encoding.UTF8.GetString(body.Span)))
            : request.Query;
        return fields["Version"] == QueryProtocol.Sts.Version ? (QueryProtocol.Sts, fields)
            : isPost && fields["Version"] == QueryProtocol.Iam.Version ? (QueryProtocol.Iam, fields)
            : null;
    }

    private static Task RespondAsync(HttpContext context, QueryProtocol protocol, string action, Outcome<string> result)
    {
        string id = context.Response.Headers["x-amzn-RequestId"].ToString();
        (int status, string xml) = result.Error is { } error
            ? protocol.Respond(error, id)
            : protocol.Respond(action, result.Value, id);
        context.Response.ContentType = "text/xml";
        context.Response.Headers.CacheControl = "no-store";
        return SendTextAsync(context, status, xml);
    }

    private async Task HandleQueryAsync(
        HttpContext context, QueryProtocol protocol, IQueryCollection fields, Exchange exchange)
    {
        bool isIam = protocol == QueryProtocol.Iam;
        Permit? known = isIam ? Rights.OfIam($"{fields["Action"]}") : Rights.Find(Rights.StsPrefix + fields["Action"]);
        Permit permit = known ?? Permit.Unlisted("Unknown") with
        {
            Service = protocol.Service,
            Scope = PermitScope.Open,
            Category = AuditCategory.Read,
        };
        HttpContextView request = new(context);
        SignatureClaim? claim =
            Gate is { Mode: not AuthMode.Off } ? Gate.Inspect(request, protocol) : default(SignatureClaim?);
        Outcome<RequestAccess> access = Admit(request, permit, claim, exchange.Body);
        access = isIam ? CheckRegion(access, request, permit) : access; // STS stores nothing
        Outcome<string> result;
        if (access.Error is { } rejection)
        {
            result = rejection;
        }
        else if (isIam)
        {
            IamCall call = new(_iam, permit.Operation, fields);
            ApiError? error = await _pipeline.RunAsync(call, access.Value, exchange.Begin(_options.RequestDeadline));
            result = error is null ? call.Result : error;
        }
        else
        {
            result = known is null ? ApiErrors.StsActionUnknown : await _tokens.RunAsync(fields, access.Value);
            access.Value.Report(result.Error);
        }

        await RespondAsync(context, protocol, permit.Operation, result);
    }
}
