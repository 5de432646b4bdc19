namespace DynaCluster.Telemetry.Audit;

public enum AuditCategory
{
    /// <summary>A change of tables, identities or the cluster that was made, or whose outcome is unknown.</summary>
    Change,

    /// <summary>A request without a valid signature or without permission.</summary>
    Denial,

    /// <summary>A request for temporary credentials or secrets, or a change that was rejected as invalid.</summary>
    Notable,

    /// <summary>A request that describes or lists resources.</summary>
    Read,

    /// <summary>A request that reads or writes items or stream records.</summary>
    Data,
}

/// <summary>Who made a request, in CloudTrail's terms.</summary>
/// <param name="Type">Root, IAMUser, AssumedRole, WebIdentityUser, AWSService or Unknown.</param>
public sealed record AuditIdentity(string Type)
{
    public string? Arn { get; init; }

    public string? PrincipalId { get; init; }

    public string? AccessKeyId { get; init; }

    public string? UserName { get; init; }

    /// <summary>The ARN of a session's role.</summary>
    public string? IssuerArn { get; init; }

    /// <summary>The issuer and the subject of a web identity token, or of the token that a session came from.</summary>
    public (string Provider, string Subject)? WebIdentity { get; init; }

    /// <summary>The part of the cluster, or the other region, that made the request.</summary>
    public string? InvokedBy { get; init; }
}

/// <summary>One line of the audit log. It must never contain items, keys of items, or secrets.</summary>
/// <param name="Service">dynamodb, sts, iam or dynacluster.</param>
/// <param name="Name">The operation.</param>
public sealed record AuditEvent(AuditCategory Category, AuditIdentity Identity, string Service, string Name)
{
    public bool IsReadOnly { get; init; }

    /// <summary>The catalog's leader writes this line, in addition to the node that received the request.</summary>
    public bool IsOfCatalog { get; init; }

    public string? SourceAddress { get; init; }

    public string? Network { get; init; }

    public string? UserAgent { get; init; }

    public string? RequestId { get; init; }

    public string? ErrorCode { get; init; }

    public string? ErrorMessage { get; init; }

    /// <summary>ARNs.</summary>
    public IReadOnlyList<string> Resources { get; init; } = [];

    /// <summary>A JSON object, or null.</summary>
    public string? Parameters { get; init; }

    /// <summary>The key id of the temporary credentials that the request was given, or null.</summary>
    public string? IssuedKeyId { get; init; }
}
