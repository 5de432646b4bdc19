using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol.Shapes;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Insights;

/// <summary>What the operations of Contributor Insights share.</summary>
internal static class InsightsTarget
{
    public const string AllKeys = "ACCESSED_AND_THROTTLED_KEYS";
    public const string ThrottledKeys = "THROTTLED_KEYS";

    /// <summary>A request for an index is authorized on the index's ARN.</summary>
    public static IEnumerable<Demand> DemandsOf(string action, ContributorInsightsInput input)
        => [new(action, input.HasIndexName ? $"{input.TableName}/index/{input.IndexName}" : input.TableName)];

    /// <param name="constraints">The violations of the request's other members.</param>
    public static Outcome<CapacityResource> Find(
        RouterContext context, ContributorInsightsInput input, RequestAccess access, Constraints constraints = default)
    {
        if (input.HasIndexName)
        {
            TableNames.Check(input.IndexName, "indexName", ref constraints);
        }

        Outcome<string> name = TableNameWire.Of(input.HasTableName ? input.TableName : null, context.Options);
        return (name.Error ?? constraints.Error) is { } error ? error
            : context.FindTable(access, name.Value)?.Definition is not { } table ? ApiErrors.TableNotFound(name.Value)
            : CapacityResource.Find(table, input.IndexName) is { } resource ? resource
            : ApiErrors.InsightsIndexMissing(name.Value, input.IndexName);
    }

    /// <summary>A change takes effect at once, so only its response has the status ENABLING or DISABLING.</summary>
    public static ContributorInsightsSummary Describe(CapacityResource resource) => new()
    {
        TableName = resource.Table.Name,
        IndexName = resource.IndexName,
        ContributorInsightsStatus = resource.State.Insights is { IsEnabled: true } ? "ENABLED" : "DISABLED",
        ContributorInsightsMode = resource.State.Insights switch
        {
            null => "",
            { IsThrottledOnly: true } => ThrottledKeys,
            _ => AllKeys,
        },
    };
}
