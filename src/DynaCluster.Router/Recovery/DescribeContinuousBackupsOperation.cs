using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Api;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>DescribeContinuousBackups: the point-in-time recovery setting and the restorable times.</summary>
internal sealed class DescribeContinuousBackupsOperation(RouterContext context, RecoveryWindows windows)
    : MessageOperation<DescribeContinuousBackupsRequest, DescribeContinuousBackupsOutput>("DescribeContinuousBackups")
{
    protected override IEnumerable<Demand> DemandsOf(DescribeContinuousBackupsRequest request)
        => [new(Name, request.TableName)];

    protected override async ValueTask<Outcome<DescribeContinuousBackupsOutput>> ActAsync(
        DescribeContinuousBackupsRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<string> name = TableNameWire.Of(request.HasTableName ? request.TableName : null, context.Options);
        if (name.Error is not null)
        {
            return name.Error;
        }

        return context.FindTable(access, name.Value)?.Definition is { } table
            ? new DescribeContinuousBackupsOutput
            {
                ContinuousBackupsDescription = await windows.DescribeAsync(table, token),
            }
            : ApiErrors.BackupTableNotFound(name.Value);
    }
}
