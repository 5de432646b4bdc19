using DynaCluster.Policies.Documents;

namespace DynaCluster.Policies.Evaluation;

/// <summary>The part that a policy plays in a decision.</summary>
public enum PolicyLayer
{
    Identity,
    Boundary,
    Session,
    Resource,
    Trust,
}

/// <summary>A policy together with the way in which it applies.</summary>
/// <param name="Name">Identifies the policy in an explanation.</param>
public sealed record AttachedPolicy(string Name, PolicyLayer Layer, PolicyDocument Document)
{
    /// <summary>The id that each user or role of the Principal elements had when the policy was stored, by ARN.
    /// </summary>
    public IReadOnlyDictionary<string, string>? PrincipalIds { get; init; }
}

/// <summary>The root, a user, a role session or a web identity, with the policies that are attached to it. Immutable.
/// </summary>
public sealed class Principal
{
    /// <summary>Account for the root, User, Session, or Federated.</summary>
    public required PrincipalKind Kind { get; init; }

    public required string Account { get; init; }

    /// <summary>The name of the user, role or provider.</summary>
    public string Name { get; init; } = "";

    /// <summary>The id of the user, role or provider, which is never reused.</summary>
    public string Id { get; init; } = "";

    /// <summary>Empty, or the path of the user or role without its first slash.</summary>
    public string Path { get; init; } = "";

    /// <summary>By ISSUER:CLAIM. Null unless the principal is a web identity, or a session of one.</summary>
    public IReadOnlyDictionary<string, string[]>? Claims { get; init; }

    /// <summary>Empty unless the principal is a role session.</summary>
    public string SessionName { get; init; } = "";

    /// <summary>When its temporary credentials were issued; null for an access key.</summary>
    public DateTimeOffset? IssuedAt { get; init; }

    /// <summary>If a key appears twice, the first one applies.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    public IReadOnlyList<AttachedPolicy> Policies { get; init; } = [];

    public string Arn => field ??= Kind == PrincipalKind.Session
        ? $"arn:aws:sts::{Account}:assumed-role/{Name}/{SessionName}"
        : IdentityArn;

    /// <summary>The value of aws:PrincipalArn, which for a session is the ARN of its role.</summary>
    public string IdentityArn => field ??= $"arn:aws:iam::{Account}:" + Kind switch
    {
        PrincipalKind.Account => "root",
        PrincipalKind.User => $"user/{Path}{Name}",
        PrincipalKind.Federated => $"oidc-provider/{Name}",
        _ => $"role/{Path}{Name}",
    };

    /// <summary>The value of aws:userid.</summary>
    public string UserId => field ??= Kind switch
    {
        PrincipalKind.Account => Account,
        PrincipalKind.User => Id,
        _ => $"{Id}:{SessionName}",
    };

    /// <summary>A resource policy that names users and roles by their names, without the ids that they had.</summary>
    public AttachedPolicy Resolve(PolicyDocument document) => new("resource policy", PolicyLayer.Resource, document)
    {
        PrincipalIds = document.Principals
            .Where(one => one.Name == Name && (one.Kind == PrincipalKind.User) == (Kind == PrincipalKind.User))
            .DistinctBy(static one => one.Arn).ToDictionary(static one => one.Arn, _ => Id),
    };

    public static Principal Root(string account) => new() { Kind = PrincipalKind.Account, Account = account };
}
