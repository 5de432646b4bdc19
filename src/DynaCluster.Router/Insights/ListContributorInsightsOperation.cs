using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Insights;

/// <summary>ListContributorInsights: the tables and GSIs that have it enabled, each table before its indexes.</summary>
internal sealed class ListContributorInsightsOperation(RouterContext context)
    : MessageOperation<ContributorInsightsInput, ListContributorInsightsOutput>("ListContributorInsights")
{
    private const int PageMax = 100;
    private const string TokenPrefix = "after:";

    protected override IEnumerable<Demand> DemandsOf(ContributorInsightsInput input)
        => [new(Name, input.HasTableName ? input.TableName : context.Options.TableArn("*"))];

    protected override ValueTask<Outcome<ListContributorInsightsOutput>> ActAsync(
        ContributorInsightsInput input, RequestAccess access, CancellationToken token)
    {
        input.ClearIndexName(); // it is no member of this request
        Constraints constraints = default;
        constraints.Range(input.MaxResults, 0, PageMax, "maxResults");
        Outcome<CapacityResource> only =
            input.HasTableName ? InsightsTarget.Find(context, input, access) : default(CapacityResource);
        if ((constraints.Error ?? only.Error) is { } error)
        {
            return new(error);
        }

        if (input.NextToken.Length > 0 && !input.NextToken.StartsWith(TokenPrefix, StringComparison.Ordinal))
        {
            return new(ApiErrors.Validation("Invalid NextToken"));
        }

        // A plus sign sorts before every character of a name.
        static string PositionOf(CapacityResource one) => $"{TokenPrefix}{one.Table.Name}+{one.IndexName}";
        int limit = input.MaxResults == 0 ? PageMax : input.MaxResults;
        IEnumerable<TableDefinition> tables = input.HasTableName
            ? [only.Value.Table]
            : context.Catalog.Current.Tables.Select(static one => one.Definition);
        CapacityResource[] page =
        [
            .. tables.SelectMany(CapacityResource.AllOf)
                .Where(one => one.State.Insights is { IsEnabled: true }
                    && string.CompareOrdinal(PositionOf(one), input.NextToken) > 0)
                .OrderBy(PositionOf, StringComparer.Ordinal).Take(limit + 1),
        ];
        return new(new ListContributorInsightsOutput
        {
            ContributorInsightsSummaries = { page.Take(limit).Select(InsightsTarget.Describe) },
            NextToken = page.Length > limit ? PositionOf(page[limit - 1]) : "",
        });
    }
}
