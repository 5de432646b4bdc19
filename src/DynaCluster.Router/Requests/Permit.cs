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

/// <summary>The permissions that an operation or gRPC method needs, and how it is audited.</summary>
/// <param name="Service">dynamodb, dynacluster, sts or application-autoscaling.</param>
/// <param name="Actions">The operation's action, or for transactions and PartiQL the actions of their parts.</param>
public sealed record Permit(
    string Service, string Operation, IReadOnlyList<PolicyAction> Actions, PermitScope Scope, AuditCategory Category)
{
    /// <summary>It changes nothing.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>It runs PartiQL statements, whose parts need the PartiQL actions.</summary>
    public bool IsOfStatements { get; init; }

    public bool IsTransaction { get; init; }

    /// <summary>Other machines need credentials for it even if authentication is off, because a key or policy that a
    /// stranger stored then would take effect later.</summary>
    public bool IsAboutSecrets { get; init; }

    /// <summary>No user calls it: its service checks the certificate of the calling region.</summary>
    public bool IsByCertificate { get; init; }

    /// <summary>The operation under which its units are counted.</summary>
    public MeteredOperation Metered { get; private init; }

    /// <summary>For an operation that has no permit, which no policy can allow.</summary>
    public static Permit Unlisted(string operation)
        => new Permit("dynamodb", "", [], PermitScope.Cluster, AuditCategory.Notable).For(operation);

    /// <summary>The same permit for another operation.</summary>
    public Permit For(string operation) => this with
    {
        Operation = operation,
        Metered = Enum.TryParse(operation, out MeteredOperation metered) ? metered : default,
    };
}
