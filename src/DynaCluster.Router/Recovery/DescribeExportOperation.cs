using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>DescribeExport. It also works after the table is deleted.</summary>
internal sealed class DescribeExportOperation(RouterContext context, JobCatalog jobs)
    : MessageOperation<DescribeExportRequest, DescribeExportResponse>("DescribeExport")
{
    protected override IEnumerable<Demand> DemandsOf(DescribeExportRequest request)
        => [new(Name, request.ExportArn)];

    protected override async ValueTask<Outcome<DescribeExportResponse>> ActAsync(
        DescribeExportRequest request, RequestAccess access, CancellationToken token)
    {
        Outcome<Job> export = await jobs.FindAsync(
            JobKind.Export, request.HasExportArn ? request.ExportArn : null, access, token);
        return export.Error is { } error ? error : new DescribeExportResponse
        {
            ExportDescription = ExportDescriber.Describe(export.Value, context.Options),
        };
    }
}
