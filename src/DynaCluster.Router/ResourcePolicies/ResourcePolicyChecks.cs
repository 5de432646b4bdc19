using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Documents;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.ResourcePolicies;

/// <summary>Checks a resource policy before it is sent to the catalog, which also checks its principals.</summary>
internal static class ResourcePolicyChecks
{
    private const int WarningsMax = 5;

    /// <summary>DynamoDB's API has no place for warnings, so they are logged.</summary>
    public static Outcome<PolicyDocument> Check(string text, string arn, RouterContext context)
    {
        CatalogSnapshot catalog = context.Catalog.Current;

        // An older leader of the catalog would create a table without its policy.
        Outcome<PolicyDocument> document = AccessRules.CheckLevel(catalog.Nodes.Values) is { } unsupported
            ? unsupported
            : AccessRules.ParseResourcePolicy(text, arn);
        foreach (string warning in document.Error is null
            ? PolicyWarnings.Of(document.Value, new AccessDirectory(catalog)).Take(WarningsMax)
            : [])
        {
            context.Log.ResourcePolicyWarning(arn, warning);
        }

        return document;
    }
}
