using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.GlobalTables;

/// <summary>UpdateGlobalTableSettings: sets the capacity of all or individual replicas, as UpdateTable does.</summary>
internal sealed class UpdateGlobalTableSettingsOperation(RouterContext context)
    : ControlOperation<UpdateTableChange, TableDefinition>("UpdateGlobalTableSettings")
{
    protected override Outcome<UpdateTableChange> Read(RequestBody body) => GlobalTableSettingsWire.Read(body);

    protected override IEnumerable<Demand> DemandsOf(UpdateTableChange input)
        => [new(Name, input.Name), Demand.OnGlobalTable(Name, input.Name, context)];

    protected override void Write(TableDefinition result, ResponseWriter response)
        => GlobalTableJson.WriteSettings(response.Json, result);

    protected override async ValueTask<Outcome<TableDefinition>> ActAsync(
        UpdateTableChange input, RequestAccess access, CancellationToken token)
        => context.FindGlobalTable(access, input.Name) is not { } table
                ? ApiErrors.GlobalTableSettingsNotFound(input.Name)
            : Check(table, input) is { } error ? error
            : await context.ChangeTableAsync(access, input.Name, new CatalogRequest { UpdateTable = input }, token);

    /// <summary>These errors have types of their own here; UpdateTable has none for them.</summary>
    private static ApiError? Check(TableDefinition table, UpdateTableChange change)
    {
        // The read units of the table and of its indexes have no member here: UpdateTable has all of them.
        if (change.HasBillingMode && change.BillingMode == BillingMode.Provisioned
            && table.BillingMode != BillingMode.Provisioned)
        {
            return ApiErrors.GlobalTableProvisionedElsewhere;
        }

        TableReplica[] replicas = [.. change.Replicas.Select(static one => one.Replica)];
        string? index = change.UpdateIndexes.Select(static one => one.Name)
            .Concat(replicas.SelectMany(static replica => replica.Indexes).Select(static one => one.Name))
            .FirstOrDefault(name => !table.Gsis.Any(known => known.Name == name));
        return Array.Find(replicas, replica => !table.HasReplica(replica.Region)) is { } missing
                ? ApiErrors.GlobalReplicaNotFound(missing.Region)
            : index is not null ? ApiErrors.GlobalIndexNotFound(index)
            : null;
    }
}
