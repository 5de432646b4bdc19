using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Insights;

/// <summary>UpdateContributorInsights: gives a table or GSI its own sketches of hot keys.</summary>
internal sealed class UpdateContributorInsightsOperation(RouterContext context)
    : MessageOperation<ContributorInsightsInput, ContributorInsightsSummary>("UpdateContributorInsights")
{
    protected override IEnumerable<Demand> DemandsOf(ContributorInsightsInput input)
        => InsightsTarget.DemandsOf(Name, input);

    protected override async ValueTask<Outcome<ContributorInsightsSummary>> ActAsync(
        ContributorInsightsInput input, RequestAccess access, CancellationToken token)
    {
        Constraints constraints = default;
        constraints.Required(input.HasContributorInsightsAction, "contributorInsightsAction");
        constraints.OneOf(
            input.HasContributorInsightsAction ? input.ContributorInsightsAction : null, "contributorInsightsAction",
            "ENABLE", "DISABLE");
        constraints.OneOf(
            input.HasContributorInsightsMode ? input.ContributorInsightsMode : null, "contributorInsightsMode",
            InsightsTarget.AllKeys, InsightsTarget.ThrottledKeys);
        Outcome<CapacityResource> found = InsightsTarget.Find(context, input, access, constraints);
        if (found.Error is not null)
        {
            return found.Error;
        }

        InsightsChange change = new()
        {
            Index = input.IndexName,
            IsEnabled = input.ContributorInsightsAction == "ENABLE",
            IsThrottledOnly = input.ContributorInsightsMode == InsightsTarget.ThrottledKeys,
        };
        Outcome<TableDefinition> changed = await context.ChangeCapacityAsync(
            access, found.Value.Table.Name, new CapacityChange { Insights = change }, token);
        if (changed.Error is not null || CapacityResource.Find(changed.Value, input.IndexName) is not { } resource)
        {
            return changed.Error ?? ApiErrors.InsightsIndexMissing(found.Value.Table.Name, input.IndexName);
        }

        ContributorInsightsSummary summary = InsightsTarget.Describe(resource);
        if (!Equals(resource.State.Insights, found.Value.State.Insights))
        {
            summary.ContributorInsightsStatus = change.IsEnabled ? "ENABLING" : "DISABLING";
        }

        return summary;
    }
}
