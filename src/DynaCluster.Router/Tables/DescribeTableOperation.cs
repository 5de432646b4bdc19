using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Tables;

/// <summary>DescribeTable. Counts are current and summed over the groups, whereas DynamoDB's are hours old.</summary>
internal sealed class DescribeTableOperation(RouterContext context, TableStatistics statistics)
    : MessageOperation<DescribeTableRequest, DescribeTableOutput>("DescribeTable")
{
    private readonly TableDescriber _describer = new(context.Options, context.Catalog);

    protected override IEnumerable<Demand> DemandsOf(DescribeTableRequest request)
        => [new(Name, request.TableName)];

    protected override async ValueTask<Outcome<DescribeTableOutput>> ActAsync(
        DescribeTableRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, context.Options);
        if (name.Error is not null)
        {
            return name.Error;
        }

        return context.FindTable(access, name.Value)?.Definition is { } table
            ? new DescribeTableOutput { Table = _describer.Describe(table, await statistics.CountAsync(table, token)) }
            : ApiErrors.TableNotFound(name.Value);
    }

    protected override void PrepareForHttp(DescribeTableOutput response) => _describer.OmitIfDeleting(response.Table);
}
