using System.Text.Json.Nodes;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Metering;
using DynaCluster.Router.Providers;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using static DynaCluster.Router.Identity.QueryProtocol;

namespace DynaCluster.Router.Identity;

/// <summary>
/// The operations of the Security Token Service. A request that is not authenticated, or that would be denied if
/// authentication were on, gets credentials that are valid nowhere, so that a profile with a role works on a laptop.
/// </summary>
internal sealed class TokenService(RouterOptions options, ProviderDirectory providers, TimeProvider time)
{
    private const string PlaceholderToken = "authentication-is-off";

    private readonly WebTokenValidator _validator = new(providers, time);

    /// <returns>The elements of the result, as XML.</returns>
    public async ValueTask<Outcome<string>> RunAsync(IQueryCollection fields, RequestAccess access)
    {
        if (access.Permit.Operation == "GetCallerIdentity")
        {
            Principal principal = access.Caller?.Principal ?? Principal.Root(options.Account);
            return Element("Arn", principal.Arn) + Element("UserId", principal.UserId)
                + Element("Account", options.Account);
        }

        Outcome<SessionRequest> request = SessionRequest.Of(fields, access.Permit);
        if (request.Error is not null && access is { Permit.IsUnsigned: true, IsEnforced: true })
        {
            access.Reject(request.Error); // anyone can send it, so it shares audit lines like other denials
        }

        if (request.Error is not null || request.Value.RoleArn is not { } arn)
        {
            return request.Error ?? GetSessionToken(request.Value, access);
        }

        access.FormParameters = new JsonObject { ["roleArn"] = arn, ["roleSessionName"] = request.Value.SessionName };
        return access.Permit.IsUnsigned
            ? await AssumeRoleWithWebIdentityAsync(request.Value, access)
            : AssumeRole(request.Value, access);
    }

    private static ApiError? AuthorizeRole(SessionRequest request, RequestAccess access)
    {
        if (access.Caller?.Principal.Kind == PrincipalKind.Account)
        {
            return access.Reject(ApiErrors.SessionNotAllowed("Roles may not be assumed by root accounts."));
        }

        GivenValues details = GivenValues.OfTags(request.Tags).With(ConditionName.ExternalId, request.ExternalId)
            .With(ConditionName.RoleSessionName, request.SessionName);
        string[] actions = request.Tags.Length > 0 ? ["sts:AssumeRole", "sts:TagSession"] : ["sts:AssumeRole"];
        return access.Authorize(actions.Select(action => new Demand(action, request.RoleArn!) { Details = details }));
    }

    private static ApiError? CheckRole(SessionRequest request, AccessRecord role, RequestAccess access)
        => request.DurationSeconds > Limits.SessionSecondsDefault
            && access.Caller?.Principal.Kind == PrincipalKind.Session
                ? ApiErrors.StsInvalid(
                    "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role "
                    + "chaining.")
            : request.DurationSeconds > role.MaxSessionSeconds ? ApiErrors.StsInvalid(
                "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.")
            : Array.Find(request.Policies, name
                => access.State?.DirectoryOf(access.State.Catalog.Current).Find(AccessKind.Policy, name) is null)
                is { } missing
                ? ApiErrors.SessionPolicyInvalid($"There is no policy {missing}.")
            : null;

    private Outcome<string> AssumeRole(SessionRequest request, RequestAccess access)
    {
        if (AuthorizeRole(request, access) is { } denial)
        {
            return denial;
        }

        // The role must be the one whose trust policy was evaluated.
        AccessRecord? role = access.Caller is null || access.WasDenied ? null : access.AuthorizedRole;
        if (role is null && access is { Caller: not null, WasDenied: false })
        {
            Decision untrusted = new(Verdict.ImplicitDeny, PolicyLayer.Trust);
            denial = access.Reject(access.Caller.Deny(access.Permit.Actions[0], request.RoleArn!, untrusted));
            if (denial is not null)
            {
                return denial;
            }
        }

        return IssueForRole(role, request, new SessionToken { Tags = { request.Tags.ToDictionary() } }, access);
    }

    private async ValueTask<Outcome<string>> AssumeRoleWithWebIdentityAsync(
        SessionRequest request, RequestAccess access)
    {
        Outcome<WebToken> token = WebToken.Parse(request.WebIdentityToken!.Trim()); // the request has checked it
        SessionToken session = new();
        AccessRecord? role = null;
        string? audience = token.Error is null ? token.Value.Claims.GetValueOrDefault("aud")?.FirstOrDefault() : null;
        if (access.State is { Mode: not AuthMode.Off } state)
        {
            Outcome<ValidToken> valid = token.Error is null ? await _validator.ValidateAsync(token.Value) : token.Error;
            WebIdentityAuthorizer? authorizer = valid.Error is null ? new(valid.Value, access, state) : null;
            Outcome<AccessRecord> trusted = authorizer is null ? valid.Error! : authorizer.Authorize(request);
            session.WebIdentity = access.TokenHolder = authorizer?.Holder;
            RequestMeter.RecordExchange(trusted.Error);
            if (trusted.Error is null)
            {
                (role, audience) = (trusted.Value, valid.Value.Audience);
                session.Tags.Add(token.Value.Tags.ToDictionary());
            }
            else if (access.Reject(trusted.Error) is { } denial)
            {
                return denial;
            }
        }

        Outcome<string> issued = IssueForRole(role, request, session, access);
        return issued.Error is not null || token.Error is not null ? issued : issued.Value
            + Element("SubjectFromWebIdentityToken", token.Value.Subject) + Element("Provider", token.Value.Issuer)
            + Element("Audience", audience);
    }

    /// <param name="role">Null for credentials that are valid nowhere.</param>
    private Outcome<string> IssueForRole(
        AccessRecord? role, SessionRequest request, SessionToken session, RequestAccess access)
    {
        PrincipalName name = PrincipalName.Parse(request.RoleArn!)!; // the request has checked it
        session.SessionName = request.SessionName;
        session.Policy = request.Policy is null ? "" : PolicyText.Normalize(request.Policy);
        session.Policies.Add(request.Policies);
        Outcome<string> credentials = role is not null && CheckRole(request, role, access) is { } unfit
            ? unfit
            : Issue(role, session, request.DurationSeconds ?? Limits.SessionSecondsDefault, access);
        return credentials.Error is { } error ? error : credentials.Value + "<AssumedRoleUser>"
            + Element("AssumedRoleId", $"{role?.Id ?? "AROA"}:{request.SessionName}")
            + Element("Arn", $"arn:aws:sts::{name.Account}:assumed-role/{name.Name}/{request.SessionName}")
            + "</AssumedRoleUser>";
    }

    private Outcome<string> GetSessionToken(SessionRequest request, RequestAccess access)
    {
        string? reason = access.Caller switch
        {
            { Session: not null } => "Cannot call GetSessionToken with session credentials",
            { Principal.Kind: PrincipalKind.Account } => "The root key is valid on one node only. Use a user's key.",
            _ => null,
        };
        if (reason is not null && access.Reject(ApiErrors.SessionNotAllowed(reason)) is { } denial)
        {
            return denial;
        }

        AccessRecord? user = reason is null
            ? access.Caller?.Directory.Find(AccessKind.User, access.Caller.Principal.Name)
            : null;
        return Issue(user, new SessionToken(), request.DurationSeconds ?? Limits.SessionSecondsMax, access);
    }

    /// <param name="owner">The user or role; null for credentials that are valid nowhere.</param>
    private Outcome<string> Issue(AccessRecord? owner, SessionToken session, int seconds, RequestAccess access)
    {
        AccessCredentials key = AccessCredentials.CreateTemporary();
        DateTimeOffset now = time.GetUtcNow();
        DateTimeOffset ends = now.AddSeconds(seconds);
        string token = PlaceholderToken;
        if (owner is not null && access.State is { } state)
        {
            CatalogSnapshot catalog = state.Catalog.Current;
            if (!state.Keyring.Has(catalog.Identities.SealingKey))
            {
                return ApiErrors.KeysChangedMeanwhile;
            }

            (session.ClusterId, session.KeyId, session.Secret) = (catalog.Cluster.ClusterId, key.KeyId, key.Secret);
            (session.Kind, session.Name, session.Id, session.Generation) =
                (owner.Kind, owner.Name, owner.Id, owner.SessionGeneration);
            (session.IssuedAtMs, session.EndsAtMs) = (now.ToUnixTimeMilliseconds(), ends.ToUnixTimeMilliseconds());
            token = SessionTokens.Seal(session, state.Keyring, catalog);
            access.IssuedKeyId = key.KeyId;
        }

        return token.Length > Limits.SessionTokenLengthMax ? ApiErrors.SessionTooLarge : "<Credentials>"
            + Element("AccessKeyId", key.KeyId) + Element("SecretAccessKey", key.Secret)
            + Element("SessionToken", token)
            + Element("Expiration", ends) + "</Credentials>";
    }
}
