using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.GlobalTables;

/// <summary>
/// The operations of global tables version 2017.11.29. DynamoDB has withdrawn that version: it no longer creates or
/// finds such tables. A region with no peer regions, or with --strict-validation, responds the same way; otherwise
/// these operations map to the replica handling of UpdateTable and DescribeTable.
/// </summary>
public static class GlobalTableOperations
{
    public static IEnumerable<DynamoOperation> All(RouterContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return
        [
            new CreateGlobalTableOperation(context),
            new UpdateGlobalTableOperation(context),
            new DescribeGlobalTableOperation(context),
            new ListGlobalTablesOperation(context),
            new DescribeGlobalTableSettingsOperation(context),
            new UpdateGlobalTableSettingsOperation(context),
        ];
    }

    /// <summary>The request's member GlobalTableName.</summary>
    internal static Outcome<string> ReadName(RequestBody body)
    {
        string? name = TableNameWire.ReadMember(body, "GlobalTableName"u8);
        Constraints constraints = default;
        TableNames.Check(name, "globalTableName", ref constraints);
        return constraints.Error is { } error ? error : name!; // null breaks a constraint
    }

    /// <summary>Null: there is none that other regions have, too.</summary>
    internal static TableDefinition? FindGlobalTable(this RouterContext context, RequestAccess access, string name)
        => !context.Options.IsStrict && context.FindTable(access, name)?.Definition is { } table && table.IsGlobal()
            ? table
            : null;

    internal static bool HasReplica(this TableDefinition table, string? region)
        => table.Global.Visible().Any(replica => replica.Region == region);
}
