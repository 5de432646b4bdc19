using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>ListExports, newest first. NextToken is the id of the last export returned. The exports of a deleted table
/// are not listed under its ARN.</summary>
internal sealed class ListExportsOperation(RouterContext context, JobCatalog jobs)
    : MessageOperation<ListExportsRequest, ListExportsResponse>("ListExports")
{
    private const int PageMax = 25;

    protected override IEnumerable<Demand> DemandsOf(ListExportsRequest request)
        => [new(Name, request.HasTableArn ? request.TableArn : context.Options.TableArn("*"))];

    protected override async ValueTask<Outcome<ListExportsResponse>> ActAsync(
        ListExportsRequest request, RequestAccess access, CancellationToken token)
    {
        Constraints rules = default;
        rules.Length(request.TableArn.Length, request.HasTableArn ? 1 : 0, 1024, request.TableArn, "tableArn");
        rules.Range(request.HasMaxResults ? request.MaxResults : null, 1, PageMax, "maxResults");
        JobId? after = request.HasNextToken
            ? JobId.Parse(JobKind.Export, request.NextToken)
            : new JobId { Kind = JobKind.Export, CreatedAtMs = long.MaxValue };
        if (rules.Error is not null || after is null)
        {
            return rules.Error ?? ApiErrors.ExportTokenInvalid;
        }

        Outcome<string> table = request.HasTableArn ? jobs.ResolveTable(request.TableArn) : "";
        if (table.Error is not null)
        {
            return table.Error.Type == "TableNotFoundException" ? new ListExportsResponse() : table.Error;
        }

        int size = request.HasMaxResults ? request.MaxResults : PageMax;
        Outcome<List<Job>> found = await jobs.ListAsync(
            new JobQuery { Id = after, TableName = table.Value, IsDescending = true },
            job => !request.HasTableArn || context.FindTable(access, table.Value)?.Definition.Id == job.Table.Id,
            size + 1,
            token);
        return found.Error is { } error ? error : new ListExportsResponse
        {
            ExportSummaries = { found.Value.Take(size).Select(job => ExportDescriber.Summarize(job, context.Options)) },
            NextToken = found.Value.Count > size ? found.Value[size - 1].Id.Name : "",
        };
    }
}
