using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Json;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.GlobalTables;

/// <summary>DescribeGlobalTableSettings: the capacity settings of each replica.</summary>
internal sealed class DescribeGlobalTableSettingsOperation(RouterContext context)
    : ControlOperation<string, TableDefinition>("DescribeGlobalTableSettings")
{
    protected override Outcome<string> Read(RequestBody body) => GlobalTableOperations.ReadName(body);

    protected override IEnumerable<Demand> DemandsOf(string input)
        => [new(Name, input), Demand.OnGlobalTable(Name, input, context)];

    protected override void Write(TableDefinition result, ResponseWriter response)
        => GlobalTableJson.WriteSettings(response.Json, result);

    protected override ValueTask<Outcome<TableDefinition>> ActAsync(
        string input, RequestAccess access, CancellationToken token)
        => context.FindGlobalTable(access, input) is { } table
            ? new(table)
            : new(ApiErrors.GlobalTableSettingsNotFound(input));
}
