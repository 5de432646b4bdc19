using DynaCluster.Model.Errors;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>The identity that signed a request.</summary>
/// <param name="Directory">The identities and policies that the principal was built from.</param>
/// <param name="Session">Null unless the request used temporary credentials.</param>
public sealed record Caller(string KeyId, Principal Principal, AccessDirectory Directory, SessionToken? Session = null)
{
    /// <summary>The same principal with the policies of another revision; null if it no longer exists.</summary>
    public Principal? In(AccessDirectory directory) => ReferenceEquals(directory, Directory) ? Principal
        : Session is not null ? (directory.PrincipalOf(Session) is { Error: null } found ? found.Value : null)
        : Principal.Kind == PrincipalKind.Account ? directory.Root
        : directory.FindUser(Principal.Name) is { } user && user.Id == Principal.Id ? user
        : null;

    public ApiError Deny(PolicyAction action, string resource, Decision decision = default)
        => ApiErrors.NotAuthorized(Principal.Arn, action.Name, resource, decision.ReasonFor(action));
}
