using System.Text.Json.Nodes;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Audit;
using Google.Protobuf;

namespace DynaCluster.Router.Requests;

/// <summary>Reports the end of a request to the audit log and to the node's tally of rejected callers.</summary>
public sealed partial class RequestAccess
{
    /// <summary>The parsed request, from which the permit selects the parameters for the audit log.</summary>
    internal IMessage? Request { get; set; }

    /// <summary>The parameters for the audit log, if the request is not a message.</summary>
    internal JsonObject? FormParameters { get; set; }

    /// <summary>The key id of the temporary credentials that the request has issued, for the audit log.</summary>
    internal string? IssuedKeyId { get; set; }

    /// <summary>The holder of the valid token that the request presents, for the audit log.</summary>
    internal WebIdentity? TokenHolder { get; set; }

    /// <summary>A rejection that the caller gets in a field of a successful response, for the audit log.</summary>
    internal ApiError? RefusalInResponse { get; set; }

    /// <param name="claimedKeyId">The key that a request with an invalid signature names.</param>
    internal void Report(ApiError? error, string? claimedKeyId = null)
    {
        error ??= RefusalInResponse;
        if (_denial is var (denial, action))
        {
            State?.Refusals.Add(
                Source?.ToString() ?? "", claimedKeyId ?? Caller?.KeyId,
                action is null ? ReasonOf(denial) : $"not allowed by its policy ({action})");
        }

        bool isDenied = _denial is not null && IsEnforced;
        if (isDenied)
        {
            Write(AuditCategory.Denial, _denial?.Error, claimedKeyId);
        }

        // A batch of statements succeeds although one of them was denied.
        if (Audit is not null && claimedKeyId is null && (!isDenied || error is null))
        {
            Write(
                permit.Category == AuditCategory.Change && error?.Status < 500
                    ? AuditCategory.Notable
                    : permit.Category,
                error, null);
        }
    }

    private string ReasonOf(ApiError error)
        => error == ApiErrors.MissingSignature ? "not signed"
            : error == ApiErrors.UnknownKey ? "unknown or disabled key"
            : error == ApiErrors.WrongSignature ? "wrong secret, or request modified in transit"
            : error == ApiErrors.SignedInClearText ? "gRPC without TLS"
            : error == ApiErrors.DaxInClearText ? "DAX without TLS"
            : error == ApiErrors.AccessManagementNeedsTls ? "access management over HTTP without TLS"
            : error == ApiErrors.AccessManagementNeedsAuthentication ? "access management over HTTP without --auth on"
            : error == ApiErrors.WebIdentityNeedsTls ? "web identity token without TLS"
            : error == ApiErrors.WebTokenExpired ? "web identity token expired"
            : error.Type == ApiErrors.WebTokenInvalidType ? "invalid web identity token"
            : error.Type == ApiErrors.ProviderUnreachableType ? "provider unreachable"
            : error == ApiErrors.SessionExpired ? "session expired"
            : error == ApiErrors.SessionRevoked ? "session revoked"
            : error.Type == ApiErrors.AccessDeniedType ? "not allowed by its policy"
            : error.Code == ErrorCode.SignatureTime ? "signature expired or clock skew"
            : error.Code == ErrorCode.SignatureScope ? "another region or service"
            : permit.IsUnsigned ? "invalid or throttled request with a web identity token"
            : "malformed signature";

    private static AuditIdentity IdentityOf(Principal principal) => new(principal.Kind switch
    {
        PrincipalKind.Account => "Root",
        PrincipalKind.User => "IAMUser",
        _ => "AssumedRole",
    })
    {
        Arn = principal.Arn,
        PrincipalId = principal.UserId,
        UserName = principal.Kind == PrincipalKind.User ? principal.Name : null,
        IssuerArn = principal.Kind == PrincipalKind.Session ? principal.IdentityArn : null,
    };

    private static string? Shorten(string? text)
        => text?.Length > 2 * Limits.KeyTextLengthMax ? text[..(2 * Limits.KeyTextLengthMax)] : text;

    private void Write(AuditCategory category, ApiError? error, string? claimedKeyId)
    {
        if (Audit?.Records(category) != true)
        {
            return;
        }

        AuditIdentity identity = Caller is not null ? IdentityOf(Caller.Principal)
            : TokenHolder is null ? new AuditIdentity("Unknown")
            : new AuditIdentity("WebIdentityUser")
            {
                PrincipalId = $"{TokenHolder.Provider}:{TokenHolder.Audience}:{TokenHolder.Subject}",
                UserName = TokenHolder.Subject,
            };
        if ((Caller?.Session?.WebIdentity ?? TokenHolder) is { } web)
        {
            identity = identity with { WebIdentity = (web.Provider, web.Subject) };
        }

        string[] resources =
            [.. _resources?.Select(static one => one.Arn).Where(static arn => arn != "*").Distinct() ?? []];
        Audit.Add(new AuditEvent(
            category, identity with { AccessKeyId = Caller?.KeyId ?? Shorten(claimedKeyId) }, permit.Service,
            permit.Operation)
        {
            IsReadOnly = permit.IsReadOnly,
            SourceAddress = Source?.ToString(),
            Network = State?.DirectoryOf(State.Catalog.Current).NetworkOf(Source),
            UserAgent = Shorten(view?.FindText("User-Agent")),
            RequestId = RequestId,
            ErrorCode = error?.Type == ApiErrors.AccessDeniedType ? "AccessDenied" : error?.Type,

            // Other messages can quote items, or the headers of a signature.
            ErrorMessage = error?.Type == ApiErrors.AccessDeniedType ? error.Message : null,
            Resources = resources,
            IssuedKeyId = error is null ? IssuedKeyId : null,
            Parameters = ParametersOf(resources),
        });
    }

    private string? ParametersOf(string[] resources)
    {
        JsonObject parameters = (Request is null ? FormParameters : permit.Audited.Of(Request)) ?? [];
        if (resources.FirstOrDefault()?.Split('/') is [var type, not "*" and var table, ..]
            && type.EndsWith(":table", StringComparison.Ordinal))
        {
            parameters["tableName"] = table;
        }

        return parameters.Count > 0 ? parameters.ToJsonString() : null;
    }
}
