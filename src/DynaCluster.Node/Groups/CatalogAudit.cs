using System.Text.Json.Nodes;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Audit;

namespace DynaCluster.Node.Groups;

/// <summary>
/// Writes the audit line of the catalog's leader for a change. The node that received the request writes another one,
/// but may fail before it learns the outcome, and the log entry itself does not say who made the change.
/// </summary>
internal sealed class CatalogAudit(CatalogView view)
{
    /// <summary>Null if the node has no audit log.</summary>
    public AuditLog? Log { get; set; }

    public void Note(CatalogRequest request, CatalogResponse response)
    {
        if (request.MergeTable?.Theirs is { Global: { } global } table)
        {
            string? region = global.Replicas.FirstOrDefault(one => one.RegionId == global.OwnRegion)?.Region;
            AuditIdentity replicator = new("AWSService") { InvokedBy = $"replication from {region}" };
            Log?.Add(EventOf(replicator, "dynamodb", "ReplicateSettings", table.Name));
        }
        else if (request.Identity is { } change)
        {
            Note(request.Origin, "dynacluster", null, ParametersOf(change));
        }
        else
        {
            string service =
                request is { Capacity.HasMode: true } or { Encryption: not null } or { Topology: not null }
                    ? "dynacluster"
                    : "dynamodb";
            Note(request.Origin, service, response.Table?.Name
                ?? request.ResourcePolicy?.Table ?? request.TagTable?.StreamTable);
        }
    }

    public void Note(RequestOrigin? origin, string service, string? table, string? parameters = null)
    {
        if (origin is null)
        {
            return;
        }

        string type = origin.Arn.Split(':', '/').ElementAtOrDefault(5) switch
        {
            "root" => "Root",
            "user" => "IAMUser",
            "assumed-role" => "AssumedRole",
            _ => "Unknown",
        };
        AuditIdentity caller =
            new(type) { Arn = origin.Arn.Length > 0 ? origin.Arn : null, AccessKeyId = origin.KeyId };
        Log?.Add(EventOf(caller, service, origin.Operation, table) with
        {
            SourceAddress = origin.SourceAddress,
            RequestId = origin.RequestId,
            Parameters = parameters,
        });
    }

    /// <summary>Names what has changed, without documents or secrets.</summary>
    private static string? ParametersOf(IdentityChange change) => (change switch
    {
        { AddKey: { } added } => new JsonObject { ["user"] = added.User, ["keyId"] = added.Key?.Id },
        { Access.Changes: [{ Record: { } record } only] } => new JsonObject
        {
            ["action"] = only.Action.ToString(),
            ["kind"] = record.Kind.ToString(),
            ["name"] = record.Name,
        },
        _ when change.DisableKey + change.EnableKey + change.DeleteKey is { Length: > 0 } key
            => new JsonObject { ["keyId"] = key },
        _ => null,
    })?.ToJsonString();

    private AuditEvent EventOf(AuditIdentity identity, string service, string name, string? table)
    {
        ClusterDefinition cluster = view.Current.Cluster;
        return new AuditEvent(AuditCategory.Change, identity, service, name)
        {
            IsOfCatalog = true,
            Resources = table is null ? [] : [$"arn:aws:dynamodb:{cluster.Region}:{cluster.Account}:table/{table}"],
        };
    }
}
