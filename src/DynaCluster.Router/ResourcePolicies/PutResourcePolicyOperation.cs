using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.ResourcePolicies;

/// <summary>PutResourcePolicy, for a table or a stream.</summary>
internal sealed class PutResourcePolicyOperation(RouterContext context)
    : MessageOperation<PutResourcePolicyRequest, PutResourcePolicyResponse>("PutResourcePolicy")
{
    protected override IEnumerable<Demand> DemandsOf(PutResourcePolicyRequest request)
        => [new(Name, request.ResourceArn)];

    protected override async ValueTask<Outcome<PutResourcePolicyResponse>> ActAsync(
        PutResourcePolicyRequest request, RequestAccess access, CancellationToken token)
    {
        Constraints rules = default;
        rules.Required(request.HasPolicy, "policy");
        string? expected = request.HasExpectedRevisionId ? request.ExpectedRevisionId : null;
        Outcome<PolicyTarget> target =
            PolicyTarget.Find(request.HasResourceArn ? request.ResourceArn : null, expected, context, access);
        Outcome<PolicyDocument> document = (rules.Error ?? target.Error) is { } invalid
            ? invalid
            : ResourcePolicyChecks.Check(request.Policy, target.Value.Arn, context);
        if (document.Error is not null)
        {
            return document.Error;
        }

        CatalogSnapshot catalog = context.Catalog.Current;
        AccessDirectory directory = access.State?.DirectoryOf(catalog) ?? new AccessDirectory(catalog);
        if (!request.ConfirmRemoveSelfResourceAccess
            && AccessResource.Find(target.Value.Arn, catalog, directory) is { } resource
            && access.IsLockedOutBy(document.Value, resource, directory))
        {
            return ApiErrors.ResourcePolicyLocksOut;
        }

        Outcome<string> revision = await target.Value.ChangeAsync(request.Policy, expected, context, access, token);
        return revision.Error is { } error ? error : new PutResourcePolicyResponse { RevisionId = revision.Value };
    }
}
