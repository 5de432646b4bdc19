using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Evaluation;

/// <summary>
/// Decides requests of one principal for one action and resource, by IAM's evaluation logic. It holds only the
/// statements that can apply, and never a result that depends on a request, so it can be cached. Immutable.
/// </summary>
public sealed class PolicyEvaluator
{
    private static readonly NoContext s_noContext = new();

    private readonly Candidate[] _candidates;
    private readonly PolicyAction _action;
    private readonly string _resource;
    private readonly bool _isTrust;

    /// <summary>What needs no statement: the root's permissions, and the layers that the principal lacks.</summary>
    private readonly Grants _given;

    /// <param name="resourcePolicy">The policy of the table or stream, or the trust policy of the role.</param>
    public PolicyEvaluator(
        Principal principal, PolicyAction action, string resource, AttachedPolicy? resourcePolicy,
        IgnoredStatements ignored = IgnoredStatements.None)
    {
        (_action, _resource) = (action, resource);
        _isTrust = resourcePolicy?.Layer == PolicyLayer.Trust;
        bool Has(PolicyLayer layer) => principal.Policies.Any(policy => policy.Layer == layer);
        _given = (principal.Kind == PrincipalKind.Account ? Grants.Identity : 0)
            | (action.IsDenyOnly ? Grants.Caller : 0)
            | (Has(PolicyLayer.Boundary) ? 0 : Grants.Boundary) | (Has(PolicyLayer.Session) ? 0 : Grants.Session);
        _candidates =
        [
            .. from policy in resourcePolicy is null ? principal.Policies : principal.Policies.Append(resourcePolicy)
               from statement in policy.Document.Statements
               where statement.AppliesTo(action) && !IsIgnored(statement, ignored)
               let grants = GrantsOf(principal, policy, statement)
               let hasVariables = statement.HasResourceVariables
               where grants != 0 && (hasVariables || statement.Covers(action, resource, s_noContext))
               select new Candidate(statement, policy.Layer, grants, hasVariables),
        ];
        ConditionKey[] keys =
            [.. _candidates.SelectMany(static one => one.Statement.Conditions).Select(static one => one.Key)];
        DependsOnItems = Array.Exists(keys, static key => key.IsOfItems);
        Constant = keys.Length > 0 || Array.Exists(_candidates, static one => one.HasVariables)
            ? null
            : Decide(s_noContext);
    }

    /// <summary>What a matching Allow contributes. The last three say whom a resource policy names.</summary>
    [Flags]
    internal enum Grants
    {
        Identity = 1,
        Boundary = 2,
        Session = 4,
        Caller = 8,
        Role = 16,
        Account = 32,
    }

    /// <summary>The decision for every request; null if it depends on the request.</summary>
    public Decision? Constant { get; }

    public bool DependsOnItems { get; }

    /// <summary>Whether a Deny has a condition on keys or attributes.</summary>
    public bool DeniesSomeItems => Array.Exists(_candidates, static one => one.Statement.IsDenial
        && Array.Exists(one.Statement.Conditions, static condition => condition.Key.IsOfItems));

    public Decision Decide(ConditionContext context)
    {
        Grants grants = _given;
        foreach ((PolicyStatement statement, PolicyLayer layer, Grants adds, bool hasVariables) in _candidates)
        {
            if ((statement.IsDenial || (grants & adds) != adds)
                && (!hasVariables || statement.Covers(_action, _resource, context))
                && statement.FindUnmet(_action, context) is null)
            {
                if (statement.IsDenial)
                {
                    return new Decision(Verdict.ExplicitDeny, layer);
                }

                grants |= adds;
            }
        }

        bool Has(Grants any) => (grants & any) != 0;
        return Has(Grants.Caller) ? new(Verdict.Allow)
            : _isTrust && !Has(Grants.Role | Grants.Account) ? new(Verdict.ImplicitDeny, PolicyLayer.Trust)
            : !Has(Grants.Identity | Grants.Role) ? new(Verdict.ImplicitDeny)
            : !Has(Grants.Boundary) ? new(Verdict.ImplicitDeny, PolicyLayer.Boundary)
            : !Has(Grants.Session) ? new(Verdict.ImplicitDeny, PolicyLayer.Session)
            : new(Verdict.Allow);
    }

    /// <returns>0 if the statement does not concern the principal.</returns>
    internal static Grants GrantsOf(Principal principal, AttachedPolicy policy, PolicyStatement statement)
    {
        bool Is(PrincipalName name) => policy.PrincipalIds?.GetValueOrDefault(name.Arn) == principal.Id;
        return policy.Layer switch
        {
            PolicyLayer.Identity => Grants.Identity,
            PolicyLayer.Boundary => Grants.Boundary,
            PolicyLayer.Session => Grants.Session,
            _ => statement.Principals.Aggregate(default(Grants), (grants, name) => grants | name.Kind switch
            {
                PrincipalKind.Federated => Is(name) ? Grants.Caller : 0,

                // Policies that trust everyone were written for signed requests (hazard I4).
                _ when principal.Kind == PrincipalKind.Federated && !statement.IsDenial => 0,
                PrincipalKind.Everyone => Grants.Caller,
                PrincipalKind.Account => Grants.Account,
                PrincipalKind.User when Is(name) => Grants.Caller,
                PrincipalKind.Session when Is(name) && name.Session == principal.SessionName => Grants.Caller,
                PrincipalKind.Role when Is(name) => Grants.Role,
                _ => 0,
            }),
        };
    }

    private static bool IsIgnored(PolicyStatement statement, IgnoredStatements ignored)
        => (ignored.HasFlag(IgnoredStatements.NotAction) && statement.IsNotAction)
            || (ignored.HasFlag(IgnoredStatements.NotResource) && statement.IsNotResource)
            || (ignored.HasFlag(IgnoredStatements.OnParameters) && Array.Exists(statement.Conditions, static one
                => one.Key.IsOfItems || one.Key.Name
                    is ConditionName.EnclosingOperation or ConditionName.RequestTag or ConditionName.TagKeys));

    private readonly record struct Candidate(
        PolicyStatement Statement, PolicyLayer Layer, Grants Grants, bool HasVariables);

    /// <summary>For statements that have no variables and no conditions.</summary>
    private sealed class NoContext : ConditionContext
    {
        public override IReadOnlyList<string> ValuesOf(ConditionKey key) => [];
    }
}
