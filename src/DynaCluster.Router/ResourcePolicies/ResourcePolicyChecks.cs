using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.ResourcePolicies;

/// <summary>Checks a resource policy before it is sent to the catalog, which also checks its principals.</summary>
internal static class ResourcePolicyChecks
{
    private const int WarningsMax = 20;

    /// <summary>DynamoDB's API has no place for warnings, so they are logged.</summary>
    public static Outcome<PolicyDocument> Check(string text, string arn, RouterContext context)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        Outcome<PolicyDocument> document = AccessRules.ParseResourcePolicy(text, arn);
        if (document.Error is null && context.Options.IsStrict && document.Value.UnknownActions
            .Union(arn.Split('/') is [_, _]
                ? PolicyScope.FindBeyondTable(document.Value)
                : PolicyScope.FindBeyondStream(document.Value)).ToArray() is [_, ..] invalid)
        {
            return ApiErrors.ResourcePolicyInvalid(
                $"The following action names are invalid: {string.Join(", ", invalid.Select(one => $"\"{one}\""))}");
        }

        foreach (string warning in document.Error is null
            ? new PolicyWarnings(new AccessDirectory(catalog), context.Time).Of(document.Value, arn).Take(WarningsMax)
            : [])
        {
            context.Log.ResourcePolicyWarning(arn, warning);
        }

        return document;
    }
}
