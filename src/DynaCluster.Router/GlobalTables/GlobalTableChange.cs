using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;

namespace DynaCluster.Router.GlobalTables;

/// <summary>Shared by CreateGlobalTable and UpdateGlobalTable: adds and removes replicas as UpdateTable does.</summary>
internal static class GlobalTableChange
{
    public static async ValueTask<Outcome<TableDefinition>> MakeAsync(
        RouterContext context, GlobalTableWire wire, RequestAccess access, CancellationToken token)
    {
        UpdateTableChange change = new() { Name = wire.Name };
        if (ReplicaChanges.Add(wire.Updates, change) is { } error)
        {
            return error;
        }

        Outcome<TableDefinition> changed =
            await context.ChangeTableAsync(access, wire.Name, new CatalogRequest { UpdateTable = change }, token);
        if (changed.Error is null)
        {
            ReplicaChanges.WarnOfPolicy(context, change, changed.Value);
        }

        return changed;
    }
}
