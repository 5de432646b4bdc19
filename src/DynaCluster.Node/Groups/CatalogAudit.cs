using System.Text.Json.Nodes;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Audit;
using Google.Protobuf;

namespace DynaCluster.Node.Groups;

/// <summary>
/// Writes the audit line of the catalog's leader for a change. The node that received the request writes another one,
/// but may fail before it learns the outcome, and the log entry itself does not say who made the change.
/// </summary>
internal sealed class CatalogAudit(CatalogView view)
{
    /// <summary>Null if the node has no audit log.</summary>
    public AuditLog? Log { get; set; }

    /// <param name="unmerged">The table before another region's definition was merged into it, if it existed.</param>
    public void Note(CatalogRequest request, CatalogResponse response, TableDefinition? unmerged)
    {
        if (request.MergeTable?.Theirs is { Global: { } global } table)
        {
            string? region = global.Replicas.FirstOrDefault(one => one.RegionId == global.OwnRegion)?.Region;
            AuditIdentity replicator = new("AWSService") { InvokedBy = $"replication from {region}" };
            string changes = ParametersOf(unmerged ?? new(), response.Table ?? new()).ToJsonString();
            Log?.Add(EventOf(replicator, "dynamodb", "ReplicateSettings", table.Name) with { Parameters = changes });
        }
        else if (request.Identity is { } change)
        {
            bool isOfIam = PolicyAction.Find($"iam:{request.Origin?.Operation}") is not null;
            Note(request.Origin, isOfIam ? "iam" : "dynacluster", null, ParametersOf(change));
        }
        else
        {
            IMessage? setting = request.Capacity is { HasMode: true } mode
                ? mode
                : (IMessage?)request.Encryption ?? request.Topology;
            string? name = response.Table?.Name ?? request.ResourcePolicy?.Table ?? request.TagTable?.StreamTable
                ?? (request.Capacity?.Table is { Length: > 0 } scaled ? scaled : null);
            string? stream = request.ResourcePolicy?.StreamLabel ?? request.TagTable?.StreamLabel;
            Note(
                request.Origin, setting is null ? "dynamodb" : "dynacluster",
                stream is { Length: > 0 } ? $"{name}/stream/{stream}" : name,
                setting is null || request.Origin is null ? null : JsonFormatter.Default.Format(setting));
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
        { Access.Changes: [var only] } => ParametersOf(only),
        { Access.Changes: { } all } => new JsonObject { ["changes"] = new JsonArray([.. all.Select(ParametersOf)]) },
        _ when change.DisableKey + change.EnableKey + change.DeleteKey is { Length: > 0 } key
            => new JsonObject { ["keyId"] = key },
        _ => null,
    })?.ToJsonString();

    private static JsonObject ParametersOf(AccessChange change) => new()
    {
        ["action"] = change.Action.ToString(),
        ["kind"] = change.Record?.Kind.ToString(),
        ["name"] = change.Record is { Kind: AccessKind.DeletedTable } rules ? rules.TableName : change.Record?.Name,
    };

    private static JsonObject ParametersOf(TableDefinition before, TableDefinition after) => new()
    {
        ["settings"] = new JsonArray([.. SharedSettings.Differences(before, after)]),
        ["replicas"] = new JsonArray(
        [
            .. from replica in after.Global?.Replicas ?? []
               where before.Global?.Find(replica.RegionId)?.Status != replica.Status
               select $"{replica.Region}: {replica.Status}",
        ]),
    };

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
