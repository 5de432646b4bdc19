using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.GlobalTables;

/// <summary>
/// A parsed CreateGlobalTable or UpdateGlobalTable request, with each member checked on its own against the service
/// model.
/// </summary>
/// <param name="Updates">For CreateGlobalTable, one Create action for each region of the ReplicationGroup.</param>
internal sealed record GlobalTableWire(string Name, List<ReplicaUpdateMember> Updates)
{
    public IEnumerable<Demand> DemandsOf(string action) => ReplicaChanges.DemandsOf(
        action, Name, Updates.Exists(static one => one.Create is not null),
        Updates.Exists(static one => one.Delete is not null));

    public static Outcome<GlobalTableWire> ReadCreate(RequestBody body)
    {
        CreateGlobalTableInput request = new();
        MessageJson.Read(body, request);
        List<ReplicaUpdateMember>? updates = TableMembers.ListOf(
            request.ReplicationGroup,
            request.ReplicationGroupIsEmpty,
            static replica => new ReplicaUpdateMember(
                new ReplicaMember { Region = replica.HasRegionName ? replica.RegionName : null }, null, null));
        return Of(request.HasGlobalTableName ? request.GlobalTableName : null, updates, "replicationGroup");
    }

    public static Outcome<GlobalTableWire> ReadUpdate(RequestBody body)
    {
        UpdateGlobalTableInput request = new();
        MessageJson.Read(body, request);
        return Of(
            request.HasGlobalTableName ? request.GlobalTableName : null,
            TableMembers.ListOf(request.ReplicaUpdates, request.ReplicaUpdatesIsEmpty, TableMembers.Of),
            "replicaUpdates");
    }

    private static Outcome<GlobalTableWire> Of(string? name, List<ReplicaUpdateMember>? updates, string list)
    {
        Constraints constraints = default;
        TableNames.Check(name, "globalTableName", ref constraints);
        constraints.Required(updates is not null, list);
        return constraints.Error is { } error ? error : new GlobalTableWire(name!, updates!); // both required
    }
}
