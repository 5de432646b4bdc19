using DynaCluster.Capacity.Metering;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Telemetry.Audit;

namespace DynaCluster.Router.Requests;

/// <summary>Where the actions of an operation are authorized.</summary>
public enum PermitScope
{
    /// <summary>Any authenticated caller may call it.</summary>
    Open,

    /// <summary>Before the request is parsed, on the resource *.</summary>
    Cluster,

    /// <summary>Before the request is parsed, on the resource table/*.</summary>
    AllTables,

    /// <summary>After the request is parsed, on the resources that it names.</summary>
    Resource,
}

/// <summary>One operation: the permissions that it needs, and how it is metered and audited.</summary>
/// <param name="Service">The service in its actions and audit lines.</param>
/// <param name="Metered">The operation under which its units are counted; null if it consumes none.</param>
public sealed record Permit(
    string Service, string Operation, AuditCategory Category, AuditParameters Audited, MeteredOperation? Metered)
{
    public required PermitScope Scope { get; init; }

    /// <summary>The operation's action, or for transactions and PartiQL the actions of their parts.</summary>
    public required IReadOnlyList<PolicyAction> Actions { get; init; }

    /// <summary>Whether the request arrives over DAX, so that a Deny of the dax: actions applies too.</summary>
    public bool IsOfDax { get; init; }

    /// <summary>Whether the operation changes nothing.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Whether the operation runs PartiQL statements, which need the PartiQL actions.</summary>
    public bool IsOfStatements { get; init; }

    public bool IsTransaction { get; init; }

    /// <summary>Whether remote callers need credentials even if authentication is off. Otherwise anyone could store a
    /// key or policy that takes effect once authentication is on.</summary>
    public bool IsAboutSecrets { get; init; }

    /// <summary>Whether the operation takes a token instead of a signature, and validates it itself.</summary>
    public bool IsUnsigned { get; init; }

    /// <summary>Whether only other regions call the operation. Its service checks their certificates.</summary>
    public bool IsByCertificate { get; init; }

    /// <summary>For an operation that has no permit, which no policy can allow.</summary>
    public static Permit Unlisted(string operation)
        => new("dynamodb", operation, AuditCategory.Notable, AuditParameters.Resources, Metered: null)
        {
            Scope = PermitScope.Cluster,
            Actions = [],
        };
}
