using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.GlobalTables;

/// <summary>DescribeGlobalTable, from the node's copy of the catalog.</summary>
internal sealed class DescribeGlobalTableOperation(RouterContext context)
    : ControlOperation<string, TableDefinition>("DescribeGlobalTable")
{
    protected override Outcome<string> Read(RequestBody body) => GlobalTableOperations.ReadName(body);

    protected override IEnumerable<Demand> DemandsOf(string input)
        => [new(Name, input), Demand.OnGlobalTable(Name, input, context)];

    protected override void Write(TableDefinition result, ResponseWriter response)
        => GlobalTableJson.WriteDescription(response.Json, result, context.Options);

    protected override ValueTask<Outcome<TableDefinition>> ActAsync(
        string input, RequestAccess access, CancellationToken token)
        => context.FindGlobalTable(access, input) is { } table ? new(table) : new(ApiErrors.GlobalTableNotFound(input));
}
