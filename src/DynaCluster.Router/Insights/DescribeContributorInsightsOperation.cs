using System.Globalization;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Insights;

/// <summary>DescribeContributorInsights. The rules have DynamoDB's names; dyna hot-keys shows their keys.</summary>
internal sealed class DescribeContributorInsightsOperation(RouterContext context)
    : MessageOperation<ContributorInsightsInput, DescribeContributorInsightsOutput>("DescribeContributorInsights")
{
    /// <summary>The whole name of a rule has at most 128 characters.</summary>
    private const int ResourceLengthMax = 80;

    protected override IEnumerable<Demand> DemandsOf(ContributorInsightsInput input)
        => InsightsTarget.DemandsOf(Name, input);

    protected override ValueTask<Outcome<DescribeContributorInsightsOutput>> ActAsync(
        ContributorInsightsInput input, RequestAccess access, CancellationToken token)
    {
        Outcome<CapacityResource> found = InsightsTarget.Find(context, input, access);
        if (found.Error is not null)
        {
            return new(found.Error);
        }

        ContributorInsightsSummary summary = InsightsTarget.Describe(found.Value);
        return new(new DescribeContributorInsightsOutput
        {
            TableName = summary.TableName,
            IndexName = summary.IndexName,
            ContributorInsightsRuleList = { RulesOf(found.Value) },
            ContributorInsightsStatus = summary.ContributorInsightsStatus,
            LastUpdateDateTimeMs = found.Value.State.Insights?.ChangedAtMs ?? 0,
            ContributorInsightsMode = summary.ContributorInsightsMode,
        });
    }

    /// <summary>PK stands for the partition key and SK for the whole key; C for accessed and T for throttled.</summary>
    private static IEnumerable<string> RulesOf(CapacityResource resource)
    {
        bool hasSortKey = resource.Index is { } index ? index.SortKey.Count > 0 : resource.Table.SortKey is not null;
        string name = resource.Index is null ? resource.Table.Name : $"{resource.Table.Name}-{resource.IndexName}";
        name = name[..Math.Min(name.Length, ResourceLengthMax)];
        return resource.State.Insights is not { IsEnabled: true } insights ? [] :
            from rule in (string[])["PKC", "SKC", "PKT", "SKT"]
            where (hasSortKey || rule[0] == 'P') && (!insights.IsThrottledOnly || rule[2] == 'T')
            select string.Create(
                CultureInfo.InvariantCulture,
                $"DynamoDBContributorInsights-{rule}-{name}-{insights.ChangedAtMs}");
    }
}
