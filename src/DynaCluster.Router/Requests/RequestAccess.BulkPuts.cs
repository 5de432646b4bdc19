using DynaCluster.Model.Errors;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Protocol;

namespace DynaCluster.Router.Requests;

/// <summary>The authorization of a job, which continues after its request has ended. A record of a bulk put acts as
/// PutItem, so a Deny of PutItem applies to it too.</summary>
public sealed partial class RequestAccess
{
    /// <summary>Set if this authorizes a running job, for the principal that started it.</summary>
    private JobCaller? Starter { get; init; }

    /// <summary>Applies the current policies of the principal that started a job.</summary>
    internal static Outcome<RequestAccess> OfJob(Permit permit, JobCaller? starter, AccessState state)
    {
        if (starter is null)
        {
            return new RequestAccess(permit);
        }

        AccessDirectory directory = state.DirectoryOf(state.Catalog.Current);
        Principal? principal = starter switch
        {
            { Session: { } session } => directory.PrincipalOf(session) is { Error: null } found ? found.Value : null,
            { User: "" } => directory.Root,
            _ => directory.FindUser(starter.User) is { } user && user.Id == starter.UserId ? user : null,
        };
        return principal is null
            ? new ApiError(
                ApiErrors.AccessDeniedType, 400,
                "The user or role that started the operation has been deleted, or its sessions have been revoked.")
            : new RequestAccess(permit)
            {
                State = state,
                Caller = new Caller("", principal, directory, starter.Session),
                IsEnforced = true,
                Starter = starter,
            };
    }

    /// <returns>Null if no policies are enforced for this request.</returns>
    internal JobCaller? DescribeForJob() => Caller is null || !IsEnforced ? null : new JobCaller
    {
        User = Caller.Principal.Kind == PrincipalKind.User ? Caller.Principal.Name : "",
        UserId = Caller.Principal.Id,
        Session = Caller.Session is { } session ? new SessionToken(session) { Secret = "" } : null,
        SourceAddress = Source?.ToString() ?? "",
        IsSecure = IsSecure,
    };

    /// <summary>Authorizes a bulk put as far as that is possible without its records. Afterwards,
    /// <see cref="HasItemConditions"/> says whether each record must be authorized.</summary>
    /// <param name="table">A name or an ARN.</param>
    internal ApiError? AuthorizeBulkPut(string table)
    {
        if (State?.Catalog.Current is not { } catalog)
        {
            return null;
        }

        AccessDirectory directory = State.DirectoryOf(catalog);
        HasItemConditions = Caller?.In(directory) is { } principal && catalog.Find(table)?.Definition is { } found
            && new[] { ItemActions.BulkPutItems, ItemActions.PutItem }
                .Any(action => directory.EvaluatorOf(principal, action, found, null).DependsOnItems);
        return AuthorizeByName(catalog, table, ItemActions.BulkPutItems)
            ?? Authorize(Demand.Implied("PutItem", table), catalog, isPreliminary: true);
    }

    internal ApiError? AuthorizeBulkRecord(ItemUse use)
        => Authorize(use) ?? Authorize([Demand.Implied("PutItem", use.Table.Name) with { Details = use }]);
}
