using System.Net;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;
using DynaCluster.Telemetry.Audit;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace DynaCluster.Router.Http;

/// <summary>Authentication, and the Security Token Service, whose requests SDKs send to the same endpoint.</summary>
public sealed partial class DynamoEndpoint
{
    private const string FormType = "application/x-www-form-urlencoded";

    private static Permit PermitOf(DynamoOperation? operation)
        => Rights.Find(operation?.Name ?? "") ?? Permit.Unlisted(operation?.Name ?? "Unknown");

    private Outcome<RequestAccess> Admit(HttpContext context, Permit permit, in SignatureClaim? claim, RequestBody body)
        => Gate?.Admit(context, permit, claim, body) ?? new RequestAccess(permit, context);

    /// <summary>
    /// Whether this is a presigned STS request. Unless authentication is on, the host must be localhost or an IP
    /// address: after DNS rebinding, a web page's GET has no Origin header, but has the page's name as its host.
    /// </summary>
    private bool IsStsQuery(HttpRequest request)
        => HttpMethods.IsGet(request.Method) && request.Query["Version"] == StsAnswer.Version
            && (Gate?.Mode == AuthMode.On || request.Host.Host == "localhost"
                || IPAddress.TryParse(request.Host.Host, out _));

    /// <returns>The request's parameters; null if it is not for the Security Token Service.</returns>
    private static IQueryCollection? FindStsFields(HttpRequest request, RequestBody body)
    {
        IQueryCollection fields = HttpMethods.IsPost(request.Method)
            && body.Length is > 0 and <= Limits.KeptBufferBytesMax
            && request.ContentType?.StartsWith(FormType, StringComparison.OrdinalIgnoreCase) == true
            ? new QueryCollection(QueryHelpers.ParseQuery(Encoding.UTF8.GetString(body.Span)))
            : request.Query;
        return fields["Version"] == StsAnswer.Version ? fields : null;
    }

    private Task HandleStsAsync(HttpContext context, IQueryCollection fields, RequestBody body)
    {
        Permit? known = Rights.Find(Rights.StsPrefix + fields["Action"]);
        Permit permit = known ?? Permit.Unlisted("Unknown") with
        {
            Service = "sts",
            Scope = PermitScope.Open,
            Category = AuditCategory.Read,
        };
        SignatureClaim? claim =
            Gate is { Mode: not AuthMode.Off } ? Gate.InspectSts(context.Request) : default(SignatureClaim?);
        Outcome<RequestAccess> access = Admit(context, permit, claim, body);
        Outcome<string> result;
        if (access.Error is { } rejection)
        {
            result = rejection;
        }
        else
        {
            result = known is null ? ApiErrors.StsActionUnknown : _tokens.Run(fields, access.Value);
            access.Value.Report(result.Error);
        }

        string id = context.Response.Headers["x-amzn-RequestId"].ToString();
        (int status, string xml) = result.Error is { } error
            ? StsAnswer.Of(error, id)
            : StsAnswer.Of(permit.Operation, result.Value, id);
        context.Response.ContentType = "text/xml";
        context.Response.Headers.CacheControl = "no-store";
        return SendTextAsync(context, status, xml);
    }
}
