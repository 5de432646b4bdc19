using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Imports;

/// <summary>
/// ListImports, newest first. NextToken is the id of the last import returned, padded to DynamoDB's token length.
/// </summary>
internal sealed class ListImportsOperation(RouterContext context)
    : MessageOperation<ListImportsInput, ListImportsOutput>("ListImports")
{
    private const int PageMax = 25;
    private const int TokenLength = 112;

    private readonly ImportJobs _jobs = new(context);

    protected override IEnumerable<Demand> DemandsOf(ListImportsInput request)
        => [new(Name, request.HasTableArn ? request.TableArn : context.Options.TableArn("*"))];

    protected override async ValueTask<Outcome<ListImportsOutput>> ActAsync(
        ListImportsInput request, RequestAccess access, CancellationToken token)
    {
        string? table = request.HasTableArn ? request.TableArn : null;
        string? next = request.HasNextToken ? request.NextToken : null;
        int size = request.HasPageSize ? request.PageSize : PageMax;
        Constraints rules = default;
        rules.Length(table?.Length ?? 1, 1, 1024, table ?? "", "tableArn");
        rules.Range(size, 1, PageMax, "pageSize");
        rules.Length(next?.Length ?? TokenLength, TokenLength, 1024, next ?? "", "nextToken");
        uint below = uint.MaxValue;
        if (rules.Error is not null || (next is not null
            && !uint.TryParse(next, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out below)))
        {
            return rules.Error ?? ApiErrors.ImportTokenInvalid;
        }

        ImportJob[] jobs = [.. (await _jobs.ReadAsync(token))
            .Where(job => job.Bucket is not null && job.Id < below
                && (table is null || table == job.TableName || table == context.Options.TableArn(job.TableName)))];
        return new ListImportsOutput
        {
            ImportSummaryList = { jobs.Take(size).Select(_jobs.Summarize) },
            NextToken = jobs.Length > size ? $"{jobs[size - 1].Id:x}".PadLeft(TokenLength, '0') : "",
        };
    }
}
