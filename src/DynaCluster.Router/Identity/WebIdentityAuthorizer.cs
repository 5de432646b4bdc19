using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Router.Providers;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Identity;

/// <summary>Evaluates a role's trust policy for the holder of a valid token.</summary>
internal sealed class WebIdentityAuthorizer(ValidToken valid, RequestAccess access, AccessState state)
{
    private readonly CatalogSnapshot _catalog = state.Catalog.Current;

    public WebIdentity Holder { get; } = new()
    {
        Provider = valid.Provider.Name,
        ProviderId = valid.Provider.Id,
        ProviderGeneration = valid.Provider.SessionGeneration,
        Subject = valid.Token.Subject,
        Audience = valid.Token.AuthorizedParty ?? valid.Audience,
    };

    private AccessDirectory Directory => state.DirectoryOf(_catalog);

    /// <returns>The role, as it was evaluated.</returns>
    public Outcome<AccessRecord> Authorize(SessionRequest request)
    {
        KeyValuePair<string, string>[] tags = valid.Token.Tags;
        if (AccessRecordChecks.CheckTags(tags) is { } reason)
        {
            return ApiErrors.WebTokenInvalid($"The session tags of the web identity token are not valid. {reason}");
        }

        Principal principal = CreatePrincipal();
        RequestFacts facts = new(principal, Directory, state.Time)
        {
            Source = access.Source,
            IsSecure = access.IsSecure,
            Details = GivenValues.OfTags(tags).With(ConditionName.RoleSessionName, request.SessionName),
        };
        AccessResource? resource = AccessResource.Find(request.RoleArn!, _catalog, Directory); // the request has it
        if (resource is not { Role: { } role, Policy: { } trust })
        {
            return Deny(request, []);
        }

        if (Directory.TrustsDeletedProvider(role, Holder.Provider))
        {
            return ApiErrors.WebIdentityDenied(
                $"The role {role.Name} trusts an earlier provider with this URL. Store its trust policy again.");
        }

        PolicyAction[] actions = tags.Length > 0
            ? [PolicyAction.AssumeWithWebIdentity, PolicyAction.Of("sts:TagSession")]
            : [PolicyAction.AssumeWithWebIdentity];

        // Anyone can have a token of some providers, so only a role that the console offers is explained.
        return Array.Find(actions, action => !resource.Decide(principal, action, facts).IsAllowed) is not { } denied
            ? role
            : Deny(request, valid.Provider.ConsoleRoles.Contains(role.Name)
                ? [.. StatementResult.UnmetKeysOf(principal, denied, trust, facts.For(denied, resource.Tags))]
                : []);
    }

    private Principal CreatePrincipal()
    {
        string prefix = Holder.Provider + ":";
        Dictionary<string, string[]> claims =
            valid.Token.Claims.ToDictionary(claim => prefix + claim.Key, static claim => claim.Value);
        (claims[prefix + "aud"], claims[prefix + "oaud"]) = ([Holder.Audience], [valid.Audience]);
        return new Principal
        {
            Kind = PrincipalKind.Federated,
            Account = Directory.Account,
            Name = Holder.Provider,
            Id = Holder.ProviderId,
            Claims = claims,
        };
    }

    private ApiError Deny(SessionRequest request, string[] unmet) => ApiErrors.WebIdentityDenied(
        $"No trust policy of {request.RoleArn} allows the subject {Holder.Subject} of {Holder.Provider}"
        + (valid.Token.Tags.Length > 0 ? ", with sts:TagSession for its tags. " : ". ")
        + (unmet.Length > 0
            ? $"The token does not meet the condition on {string.Join(" or ", unmet)}. Ask an administrator for access."
            : "Check the role's ARN and its trust policy."));
}
